#!/usr/bin/env bash
# Gathers the licences of packed libraries and writes a README that lists them.
# Usage: Packaging/licences.sh FOLDER CHECKOUTS <paths of libraries   (CHECKOUTS: sources of the Swift packages)
set -euo pipefail

readonly folder="$1" checkouts="$2"
mkdir -p "$folder"
cp LICENSE "$folder/i2vbench"
cp Packaging/licence-dejavu.txt "$folder/dejavu-sans"
cp Sources/System/CONNXRuntime/upstream/LICENSE "$folder/onnxruntime-header"
cp Sources/Models/Tokenizers/Resources/LICENSE-CLIP.txt "$folder/clip-vocabulary"
cp Sources/Models/Tokenizers/Resources/LICENSE-Apache-2.0.txt "$folder/bert-and-tag2text"
cp Sources/Models/Networks/Resources/LICENSE-LPIPS.txt "$folder/lpips"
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

# Debian's files only refer to these.
cp /usr/share/common-licenses/{Apache-2.0,GPL-2,GPL-3,LGPL-2,LGPL-2.1,LGPL-3} "$folder/"
list="$(basename --multiple "$folder"/* | fmt --width=100)"
cat >"$folder/README" <<END
LICENCE TEXTS IN THIS PACKAGE

\`i2vbench licences NAME\` prints the whole text for any of these names:

$list
END

cat >"$folder/sources" <<END
The system libraries are those of $(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release).
On that system, \`apt-get source NAME=VERSION\` fetches their sources:

$(dpkg-query --show --showformat='${source:Package}=${source:Version}\n' "${packages[@]}" | sort --unique)
END
