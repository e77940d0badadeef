#!/usr/bin/env bash
# Makes a container image that holds the files of an unpacked archive and nothing else, without a daemon.
# Usage: Packaging/image.sh ARCHIVE-FOLDER TARGET
# Prints its path. `docker load`, `podman load` and `apptainer build … oci-archive:` take it.
set -euo pipefail

readonly archive="$(realpath "${1:?usage: Packaging/image.sh ARCHIVE-FOLDER TARGET}")" target="$(realpath "${2:?}")"
version="$(cut -d- -f2 <<<"$(basename "$archive")")"
# Images and Debian have the same names for architectures.
architecture="$(dpkg --print-architecture)"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT

root="$work/root"
mkdir -p "$root"/{etc/ssl/certs,usr/local,tmp,work}
chmod 1777 "$root/tmp" "$root/work"
cp --recursive "$archive"/{bin,lib,share} "$root/usr/local/"
cp --dereference /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"
tar --create --directory "$root" --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 --file "$work/layer" .

image="$work/image" blobs="$work/image/blobs/sha256"
mkdir -p "$blobs"
hash_of() { sha256sum "$1" | cut -d' ' -f1; }
# Puts a file under its hash and prints the descriptor that others refer to it by.
add() {
    local hash size
    hash="$(hash_of "$1")" size="$(stat --format=%s "$1")"
    mv "$1" "$blobs/$hash"
    printf '{"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%d}' "$2" "$hash" "$size"
}
digest() { sed 's/.*sha256:\([0-9a-f]*\).*/\1/' <<<"$1"; }

content="$(hash_of "$work/layer")"
gzip --no-name -6 "$work/layer"
layer="$(add "$work/layer.gz" layer.v1.tar+gzip)"
cat >"$work/config" <<JSON
{"architecture":"$architecture","os":"linux","config":{"Entrypoint":["/usr/local/bin/i2vbench"],"WorkingDir":"/work",
"Env":["PATH=/usr/local/bin","HOME=/tmp"],
"Labels":{"org.opencontainers.image.version":"$version","org.opencontainers.image.licenses":"GPL-3.0-or-later"}},
"rootfs":{"type":"layers","diff_ids":["sha256:$content"]}}
JSON
config="$(add "$work/config" config.v1+json)"
printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":%s,"layers":[%s]}' \
    "$config" "$layer" >"$work/manifest"
manifest="$(add "$work/manifest" manifest.v1+json)"
# Docker looks for the full name, also where it was told `i2vbench:VERSION`.
names="\"annotations\":{\"org.opencontainers.image.ref.name\":\"$version\",\"io.containerd.image.name\":\"docker.io/library/i2vbench:$version\"}"
printf '{"schemaVersion":2,"manifests":[%s,%s}]}' "${manifest%\}}" "$names" >"$image/index.json"
printf '{"imageLayoutVersion":"1.0.0"}' >"$image/oci-layout"
# What versions of Docker before 25 read.
printf '[{"Config":"blobs/sha256/%s","RepoTags":["i2vbench:%s"],"Layers":["blobs/sha256/%s"]}]' \
    "$(digest "$config")" "$version" "$(digest "$layer")" >"$image/manifest.json"

file="$target/$(basename "$archive").oci.tar"
# Apptainer refuses an archive with an entry for the folder itself.
tar --create --directory "$image" --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 --file "$file" \
    blobs index.json manifest.json oci-layout
printf '%s\n' "$file"
