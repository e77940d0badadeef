#!/usr/bin/env bash
# Prints SwiftPM's flags for libraries that pkg-config finds outside the compiler's own folders, as in a conda environment, one a
# line. Prints nothing for the packages of Debian and Ubuntu.
# Usage: scripts/library-flags.sh
#
# Package.swift cannot do this: GRDB does not ask pkg-config for SQLite, and FFmpeg must be found without being linked.
set -euo pipefail

declare -A printed=()

print_headers() {
    [[ -z ${printed[$1]:-} && ! $1 =~ ^/usr/include(/[^/]*-linux-gnu.*|/libpng16)?/?$ ]] || return 0
    printed[$1]=1
    printf '%s\n' -Xcc "-I$1"
}

# The program remembers the folder, so it also runs where the environment is not activated, as in a Slurm job.
print_libraries() {
    [[ -n $1 && -z ${printed[$1]:-} && ! $1 =~ ^(/usr)?/lib(64|/[^/]*-linux-gnu.*)?/?$ ]] || return 0
    printed[$1]=1
    printf '%s\n' -Xlinker "-L$1" -Xlinker "-rpath=$1"
    # Swift's runtime would load the system's copies first, which are too old for the libraries of this folder.
    local runtime
    for runtime in libstdc++.so.6 libgcc_s.so.1; do
        [[ ! -e $1/$runtime ]] || printf '%s\n' -Xlinker "$1/$runtime"
    done
    [[ ! -e $1/libcurl.so.4 ]] || print_static_networking
}

# The web server imports FoundationNetworking, whose shared library expects the symbol versions of the system's libcurl.
# With another libcurl, the loader would print a warning at every start.
print_static_networking() {
    local folder
    folder="$(swift -print-target-info | sed --quiet 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')_static/linux"
    [[ -e $folder/libFoundationNetworking.a ]] || return 0
    printf '%s\n' -Xswiftc -Xfrontend -Xswiftc -disable-autolink-library -Xswiftc -Xfrontend -Xswiftc FoundationNetworking \
        -Xlinker "$folder/libFoundationNetworking.a" -Xlinker "$folder/lib_CFURLSessionInterface.a"
}

while read -r library _; do
    [[ $library != \#* ]] || continue
    pkg-config --exists "$library" 2>/dev/null || continue
    # shellcheck disable=SC2162 # pkg-config escapes spaces with backslashes.
    read -a includes <<<"$(pkg-config --cflags-only-I "$library")"
    for include in ${includes[@]+"${includes[@]}"}; do print_headers "${include#-I}"; done
    print_libraries "$(pkg-config --variable=libdir "$library")"
done <"$(dirname "${BASH_SOURCE[0]}")/libraries.txt"
