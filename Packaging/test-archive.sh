#!/usr/bin/env bash
# Unpacks an archive into a root that holds nothing else and uses the program there. Needs root.
# Usage: Packaging/test-archive.sh ARCHIVE [ROOT]   (ROOT: another system's files, for example from debootstrap)
set -euo pipefail

readonly archive="$(realpath "${1:?usage: Packaging/test-archive.sh ARCHIVE [ROOT]}")"
if (($# > 1)); then
    root="$(realpath "$2")"
else
    root="$(mktemp --directory)"
    trap 'rm -rf "$root"' EXIT
fi
mkdir -p "$root"/{tmp,opt,usr/bin}
tar --extract --zstd --file "$archive" --directory "$root/opt"
# Moved after it was unpacked, and started through a link.
rm -rf "$root/opt/moved"
mv "$root/opt/$(basename "$archive" .tar.zst)" "$root/opt/moved"
ln --symbolic --force ../../opt/moved/bin/i2vbench "$root/usr/bin/i2vbench"

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
inside() {
    printf '==> i2vbench %s\n' "$*" >&2
    "$here/inside.sh" "$root" /usr/bin/i2vbench "$@"
}
inside --version
inside doctor
inside demo render --category balls --count 2 --out /tmp/videos
inside score /tmp/videos --weights demo --metrics temporal_flickering,subject_consistency,clipsim --out /tmp/score
inside sweep demo --limit 2 --metrics subject_consistency,clipsim,fvd --out /tmp/demo
[[ -s "$root/tmp/demo/report.md" ]] || { printf 'the demo left no report\n' >&2; exit 1; }
# ZIP files are read and written without the machine's libarchive and locales, and libxml2 must not bring ICU.
python3 -c '
import sys, zipfile
header = b"{\x27descr\x27: \x27|u1\x27, \x27fortran_order\x27: False, \x27shape\x27: (8, 16, 16, 3), }\n"
with zipfile.ZipFile(sys.argv[1], "w", zipfile.ZIP_DEFLATED) as archive:
    archive.writestr("vid\u00e9o.npy", b"\x93NUMPY\1\0" + bytes([len(header), 0]) + header + bytes(8 * 16 * 16 * 3))
' "$root/tmp/array.npz"
inside score /tmp/array.npz --metrics temporal_flickering --out /tmp/array
python3 -c 'import sys, zipfile; sys.exit(zipfile.ZipFile(sys.argv[1]).testzip())' "$root/tmp/array/scores.xlsx"
if compgen -G "$root/opt/moved/lib/i2vbench/libicu*" >&2; then
    printf 'the archive contains ICU, see above\n' >&2
    exit 1
fi
# GPUs need ONNX Runtime, which has to open with no other libraries than those of the archive.
runtime="$root/tmp/.local/share/i2vbench/onnxruntime"
mkdir -p "$runtime"
cp "$("$here/../scripts/onnxruntime.sh")"/onnxruntime/capi/libonnxruntime.so.* "$runtime/"
inside score /tmp/videos --weights demo --metrics subject_consistency --device onnx-cpu --out /tmp/graphs
# A library in LD_LIBRARY_PATH is found, as NVIDIA's driver has to be with `apptainer --nv`.
found="$(mktemp --directory --tmpdir="$root/tmp")"
cp "$runtime"/libonnxruntime.so.* "$found/libonnxruntime.so.1"
env --ignore-environment HOME="$found" LD_LIBRARY_PATH="$found" "$root/opt/moved/bin/i2vbench" \
    score "$root/tmp/videos" --weights demo --metrics subject_consistency --device onnx-cpu --out "$found/score" --quiet
# A file that needs a stubbed library must end in an error that names the function.
printf '<?xml version="1.0"?>\n<svg xmlns="http://www.w3.org/2000/svg" width="64" height="64"/>\n' >"$root/tmp/drawing.png"
status=0
inside score /tmp/drawing.png --metrics temporal_flickering --out /tmp/drawing 2>"$root/tmp/errors" || status=$?
if ((status != 69)) || ! grep --quiet 'error: rsvg_[a-z_]* of librsvg' "$root/tmp/errors"; then
    cat "$root/tmp/errors" >&2
    printf 'a call of a stub ended with status %d and the text above\n' "$status" >&2
    exit 1
fi
inside licences >"$root/tmp/licences"
cmp --bytes="$(stat --format=%s "$root/opt/moved/NOTICE")" "$root/opt/moved/NOTICE" "$root/tmp/licences"
inside licences sources | grep '^fftw3='
inside licences GPL-3 | grep 'Version 3'
printf 'the archive works in %s\n' "${2:-an empty root}"
