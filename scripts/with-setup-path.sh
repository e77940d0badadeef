#!/usr/bin/env bash
# Runs a command with only those programs on the PATH that a Debian machine has after scripts/setup.sh: the essential
# packages, Swift, and what the set-up installs. A command that needs more fails here as it would for a new user.
# Usage: scripts/with-setup-path.sh COMMAND [ARGUMENT…]
set -euo pipefail

: "${1:?usage: scripts/with-setup-path.sh COMMAND [ARGUMENT…]}"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
programs="$(mktemp --directory)"
trap 'rm -rf "$programs"' EXIT

# Programs in sbin do not count, because only root has them on the PATH.
dpkg-query --show --showformat='${Essential} ${binary:Package}\n' | sed --quiet 's/^yes //p' |
    xargs dpkg-query --listfiles | grep --extended-regexp '^(/usr)?/bin/.' |
    xargs ln --symbolic --force --target-directory "$programs"
# The toolchain may be installed in /usr/bin, so its folder cannot go on the PATH. Swift finds its other parts itself.
mapfile -t names < <(sed '/^#/d; s/ .*//' "$here/debian-programs.txt")
for name in swift swiftc clang pkg-config "${names[@]}"; do
    ln --symbolic --force "$(command -v "$name")" "$programs/$name"
done
# The shim of a version manager needs further programs.
ln --symbolic --force "$(python3 -c 'import sys; print(sys.executable)')" "$programs/python3"

PATH="$programs" "$@"
