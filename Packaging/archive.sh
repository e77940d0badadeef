#!/usr/bin/env bash
# Packs a built program with everything it needs into an archive that runs on any Linux with this kind of CPU, from kernel 3.10 on.
# Usage: Packaging/archive.sh BUILD FOLDER   (BUILD: where `swift build` put the program)
# Prints the path of the archive. ZSTD_CLEVEL=3 packs in seconds, and a tenth larger.
set -euo pipefail

readonly build="$(realpath "${1:?usage: Packaging/archive.sh BUILD FOLDER}")" target="${2:?}"
cd "$(dirname "${BASH_SOURCE[0]}")/.."

Packaging/check-machine.sh

version="$("$build/i2vbench" --version)"
name="i2vbench-${version%% *}-linux-$(uname -m)"
# One version at a time, so that others need not guess which is the new one.
rm -rf "${target:?}"/i2vbench-*
mkdir -p "$target/$name/bin" "$target/$name/lib/i2vbench"
root="$(realpath "$target/$name")"
files="$root/lib/i2vbench"

loader="$(readelf --program-headers "$build/i2vbench" | sed -n 's/.*interpreter: .*\/\(.*\)\]/\1/p')"
cc -static -O2 -s -Wall -Werror -DLOADER="\"$loader\"" -o "$root/bin/i2vbench" Packaging/launcher.c
install --mode 755 --strip "$build/i2vbench" "$files/"
scripts/resources.sh "$build" | xargs --delimiter='\n' cp --recursive --target-directory "$files"
# libarchive needs this locale for names that are not ASCII, and the other machine may lack it. See Sources/System/CLocale.
install -D --mode 644 /usr/lib/locale/C.[uU]*8/LC_CTYPE "$files/C.utf8/LC_CTYPE"
# The program opens these by name when it needs them.
mapfile -t opened < <(strings "$build/i2vbench" | grep -E '^lib(av[a-z]+|swscale|openblas)\.so\.[0-9]+$' | sort --unique)
# ONNX Runtime, CUDA and NVIDIA's driver ask for these parts of the C library. The machine's own may be missing or belong
# to another version of it.
opened+=(libpthread.so.0 libdl.so.2 librt.so.1)
paths=()
# The machine may also have the libraries of other architectures.
multiarch="/$(cc -print-multiarch)/"
for library in "${opened[@]}"; do
    # Only root has ldconfig on the PATH.
    path="$(/sbin/ldconfig -p | awk -v name="$library" -v folder="$multiarch" '$1 == name && index($NF, folder) && !found++ { print $NF }')"
    paths+=("${path:?"$library is not installed"}")
done
# The build systems put their products at different depths below the folder that has the dependencies' sources.
scratch="$build"
until [[ -d $scratch/checkouts || $scratch == / ]]; do scratch="$(dirname "$scratch")"; done
Packaging/libraries.sh "$build/i2vbench" "$files" "${paths[@]}" |
    Packaging/licences.sh "$files/licences" "$scratch/checkouts"

# Where shells and `man` look below /usr, /usr/local and ~/.local.
mkdir -p "$root"/share/{bash-completion/completions,zsh/site-functions,fish/vendor_completions.d,man/man1}
"$build/i2vbench" --generate-completion-script bash >"$root/share/bash-completion/completions/i2vbench"
"$build/i2vbench" --generate-completion-script zsh >"$root/share/zsh/site-functions/_i2vbench"
"$build/i2vbench" --generate-completion-script fish >"$root/share/fish/vendor_completions.d/i2vbench.fish"
Packaging/manual.py "$build/i2vbench" >"$root/share/man/man1/i2vbench.1"
cp LICENSE NOTICE CITATION.cff CHANGELOG.md "$root/"

tar --create --directory "$target" --sort=name --owner=0 --group=0 --numeric-owner \
    --mtime="@$(git log -1 --format=%ct 2>/dev/null || date +%s)" "$name" |
    ZSTD_CLEVEL="${ZSTD_CLEVEL:-19}" zstd --force --quiet --threads=0 -o "$root.tar.zst"
printf '%s\n' "$root.tar.zst"
