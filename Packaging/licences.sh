#!/usr/bin/env bash
# Gathers the licences of packed libraries and writes a README that lists them.
# Usage: Packaging/licences.sh FOLDER CHECKOUTS <paths of libraries   (CHECKOUTS: sources of the Swift packages)
set -euo pipefail

readonly folder="$1" checkouts="$2"
mkdir -p "$folder"
cp LICENSE "$folder/i2vbench"
cp Packaging/licence-dejavu.txt "$folder/dejavu-sans"
cp Sources/Models/Tokenizers/Resources/LICENSE-CLIP.txt "$folder/clip-vocabulary"
cp Sources/Models/Tokenizers/Resources/LICENSE-Apache-2.0.txt "$folder/bert-and-tag2text"
{ printf 'License: BSD-2-Clause\n\n' && cat Sources/Models/Networks/Resources/LICENSE-LPIPS.txt; } >"$folder/lpips"
for package in "$checkouts"/*/; do
    cp "$package"LICENSE* "$folder/$(basename "$package")"
done
packages=()
while read -r library; do
    library="$(realpath "$library")"
    if [[ $library == */usr/lib/swift/* ]]; then
        cp "${library%/usr/lib/swift/*}/usr/share/swift/LICENSE.txt" "$folder/swift"
    else
        # Packages may still know a library by its place before /lib and /usr/lib became one.
        package="$({ dpkg-query --search "$library" || dpkg-query --search "${library#/usr}"; } 2>/dev/null | cut -d : -f 1)"
        cp "/usr/share/doc/$package/copyright" "$folder/$package"
        packages+=("$package")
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
# Debian's files only refer to these.
cp /usr/share/common-licenses/{Apache-2.0,GPL-2,GPL-3,LGPL-2,LGPL-2.1,LGPL-3} "$folder/"
cat >"$folder/README" <<END
LICENCE TEXTS IN THIS PACKAGE

Each component is listed with the licence that its text names first. \`i2vbench licences NAME\` prints
the whole text, also for Apache-2.0, GPL-2, GPL-3, LGPL-2, LGPL-2.1 and LGPL-3.

$list
END

cat >"$folder/sources" <<END
The system libraries are those of $(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release).
On that system, \`apt-get source NAME=VERSION\` fetches their sources:

$(dpkg-query --show --showformat='${source:Package}=${source:Version}\n' "${packages[@]}" | sort --unique)
END
