#!/usr/bin/env bash
# Gives each tracked file a modification time that follows from its contents. SwiftPM compiles a file again if its time
# differs from the last build's, so a cached build would be useless in a new checkout.
# Usage: .ci/stable-times.sh   (in a checkout without changes)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

git ls-files -z --stage | while IFS=$'\t' read -r -d '' entry file; do
    read -r _ hash _ <<<"$entry"
    # Seven hexadecimal digits of seconds give a time between 2001 and 2010.
    touch --no-dereference --date="@$((1000000000 + 16#${hash:0:7}))" -- "$file"
done
