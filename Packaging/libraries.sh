#!/usr/bin/env bash
# Copies every shared library that a program needs into a folder, the C library and its loader included.
# Usage: Packaging/libraries.sh PROGRAM FOLDER [LIBRARY…]   (libraries that the program opens by name)
# Prints the paths of the libraries that it copied.
#
# Debian's libav, libcurl and libarchive ask for about 50 libraries that decoding, H.264, HTTPS, ZIP and tar never call:
# encoders, window systems, other protocols, and libxml2 with ICU. Small stubs with the same names take their places. Calling
# a stub's function ends the program with an error that names it, except for the functions in stub-returns-zero.txt.
set -euo pipefail

readonly program="$1" folder="$2"
shift 2
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"

# What these libraries really call. libzvbi is opened for the teletext in recorded broadcasts.
readonly trimmed='^lib(avcodec|avformat|avutil|swresample|curl|archive)\.'
readonly called='^lib(avcodec|avutil|swresample|x264|gme|zvbi|dav1d|webp|webpmux|lzma|bz2|z|m|c|nghttp2|ssl|crypto|idn2|psl)\.'

needed() { readelf --dynamic "$1" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p'; }

# "path" of a library, as the program's own loader finds it.
declare -A paths
while read -r name _ path _; do
    [[ $path == /* ]] && paths[$name]="$path"
done < <(for file in "$program" "$@"; do ldd "$file"; done)
for file in "$@"; do paths[$(basename "$file")]="$file"; done

declare -A copied stubbed
collect() {
    local name
    for name in $(needed "$1"); do
        [[ -n ${copied[$name]:-} || -n ${stubbed[$name]:-} ]] && continue
        if [[ $(basename "$1") =~ $trimmed && ! $name =~ $called ]]; then
            stubbed[$name]=1
            continue
        fi
        [[ $name == ld-linux* ]] && continue
        copied[$name]=1
        collect "${paths[$name]:?"$1 needs $name, which is not installed"}"
    done
}
mkdir -p "$folder"
for file in "$program" "$@"; do collect "$file"; done
for file in "$@"; do copied[$(basename "$file")]=1; done
for name in "${!copied[@]}"; do
    unset "stubbed[$name]"
    install --mode 755 --strip "${paths[$name]}" "$folder/$name"
    printf '%s\n' "${paths[$name]}"
done
install --mode 755 "$(readelf --program-headers "$program" | sed -n 's/.*interpreter: \(.*\)\]/\1/p')" "$folder/"

work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT
# What the copied libraries import, with the versions that they expect.
for name in "${!copied[@]}"; do nm --dynamic --undefined-only "$folder/$name"; done |
    awk '{print $NF}' | sort --unique >"$work/imports"
for name in "${!stubbed[@]}"; do
    nm --dynamic --defined-only "${paths[$name]}" | awk '{sub("@@", "@", $3); print $3, $2}' | sort --unique |
        join "$work/imports" - | awk -v map="$work/map" -v list="$here/stub-returns-zero.txt" '
            BEGIN {
                printf "" >map
                while ((getline line <list) > 0) returns_zero[line] = 1
            }
            {
                split($1, part, "@")
                if ($2 !~ /[TtWi]/) print "VARIABLE(" part[1] ")"
                else print (part[1] in returns_zero ? "RETURNS_ZERO(" : "FAILS(") part[1] ")"
                if (part[2]) versions[part[2]] = versions[part[2]] " " part[1] ";"
            }
            END { for (version in versions) print version " { global:" versions[version] " };" >map }
        ' >"$work/stub.c"
    [[ -s "$work/map" ]] && versions=("-Wl,--version-script=$work/map") || versions=()
    cc -shared -fPIC -nostdlib -s -w -fno-builtin -include "$here/stub.h" -DLIBRARY="\"$name\"" \
        -Wl,--soname="$name" "${versions[@]}" -o "$folder/$name" "$work/stub.c" -lc
done
