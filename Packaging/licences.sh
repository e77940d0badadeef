#!/usr/bin/env bash
# Gathers the licences of packed libraries and writes a README that lists them.
# Usage: Packaging/licences.sh FOLDER CHECKOUTS <paths of libraries   (CHECKOUTS: sources of the Swift packages)
set -euo pipefail

readonly folder="$1" checkouts="$2"
mkdir -p "$folder"
cp LICENSE "$folder/i2vbench"
cp Packaging/licence-dejavu.txt "$folder/dejavu-sans"
for package in "$checkouts"/*/; do
    cp "$package"LICENSE* "$folder/$(basename "$package")"
done
while read -r library; do
    library="$(realpath "$library")"
    if [[ $library == */usr/lib/swift/* ]]; then
        cp "${library%/usr/lib/swift/*}/usr/share/swift/LICENSE.txt" "$folder/swift"
    else
        # Packages may still know a library by its place before /lib and /usr/lib became one.
        package="$({ dpkg-query --search "$library" || dpkg-query --search "${library#/usr}"; } 2>/dev/null | cut -d : -f 1)"
        cp "/usr/share/doc/$package/copyright" "$folder/$package"
    fi
done

# The name of a licence: Debian's files have a field for it; others are known by their words, or begin with it.
licence() {
    if grep --quiet '^License: ' "$1"; then
        sed -n 's/^License: *//p' "$1" | sed -n 1p
    elif grep --quiet 'Permission is hereby granted, free of charge' "$1"; then
        printf 'MIT\n'
    else
        sed -n '/./{s/^ *//p;q}' "$1"
    fi
}

list="$(for file in "$folder"/*; do printf '%-24s %s\n' "$(basename "$file")" "$(licence "$file")"; done)"
cat >"$folder/README" <<END
I2VBench is MIT. This package also holds x264 and a build of FFmpeg under the GNU General Public License,
so whoever passes on the package as a whole does so under that licence, version 3.

Its libraries and its font, each with the licence that its text names first; \`i2vbench licences NAME\` prints the whole text:

$list
END
