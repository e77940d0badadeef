#!/usr/bin/env bash
# Makes this machine able to build, test and pack i2vbench: checks Swift and the libraries, wherever pkg-config finds them,
# and installs those that are missing if the machine has apt-get.
# Does nothing, and needs no network, when everything is there. Run as often as you like.
# Usage: scripts/setup.sh [--check] [--build-only]
#   --check       only say what is missing; like `i2vbench doctor`, also fail without an H.264 encoder
#   --build-only  leave out the programs that only the tests and the packages need
set -euo pipefail

readonly required_swift_major=6
readonly required_swift_minor=2
readonly required_sqlite=3.37
readonly required_libavformat=58.76 # FFmpeg 4.4
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
readonly library_list="$here/libraries.txt"
readonly program_list="$here/debian-programs.txt"
readonly without_root='Without root, take the libraries from conda-forge (conda and mamba work too):
         micromamba env create --file Packaging/environment.yml && micromamba activate i2vbench
       Or use the release archive, which needs none of them: see docs/installation.md'
only_check=false
build_only=false

fail() {
    printf 'setup: %s\n' "$*" >&2
    exit 1
}

warn() { printf 'setup: warning: %s\n' "$*" >&2; }

has_program() { command -v "$1" >/dev/null 2>&1; }

check_swift() {
    if ! command -v swift >/dev/null 2>&1; then
        fail "Swift $required_swift_major.$required_swift_minor or newer is needed, found no \`swift\` on the PATH.
       Install it with swiftly (https://www.swift.org/install/linux/), then open a new shell:
         curl -O https://download.swift.org/swiftly/linux/swiftly-\$(uname -m).tar.gz
         tar zxf swiftly-\$(uname -m).tar.gz && ./swiftly init"
    fi
    local version
    version="$(swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9][0-9]*\.[0-9][0-9]*\).*/\1/p' | head -n 1)"
    [[ -n "$version" ]] || fail "\`swift --version\` printed no version; is $(command -v swift) a Swift toolchain?"
    local major="${version%%.*}" minor="${version##*.}"
    if ((major < required_swift_major || (major == required_swift_major && minor < required_swift_minor))); then
        fail "Swift $required_swift_major.$required_swift_minor or newer is needed, found $version in $(command -v swift).
       Update it: \`swiftly install latest && swiftly use latest\`, or see https://www.swift.org/install/linux/"
    fi
}

has_debian_package() {
    local status
    status="$(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null || true)"
    # Several architectures answer with one status each.
    [[ "$status" == *installed* && "$status" != *not-installed* ]]
}

# OpenBLAS is loaded by its name and needs no headers, so it may come without a file for pkg-config.
has_openblas() {
    local flag
    while read -r flag; do
        [[ $flag != -L* || ! -e ${flag#-L}/libopenblas.so.0 ]] || return 0
    done < <("$here/library-flags.sh")
    [[ $(/sbin/ldconfig -p 2>/dev/null) == *libopenblas.so.0* ]]
}

# What the build lacks, one a line: Debian's packages where apt-get can install them, otherwise pkg-config's names.
missing_libraries() {
    local library package
    while read -r library package; do
        [[ $library != \#* ]] || continue
        # The pkg-config of a conda environment does not see the system's libraries, but the compiler does.
        if pkg-config --exists "$library" 2>/dev/null || has_debian_package "$package"; then continue; fi
        if [[ $library == openblas ]] && has_openblas; then continue; fi
        if has_program apt-get; then echo "$package"; else echo "$library"; fi
    done <"$library_list"
    has_program pkg-config || has_debian_package pkg-config || echo pkg-config
    has_program apt-get || return 0
    [[ -e /usr/include/stdio.h ]] || echo libc6-dev
    [[ -e /etc/ssl/certs/ca-certificates.crt ]] || echo ca-certificates
}

missing_packages() {
    missing_libraries
    packages_of_missing_programs
}

# A program counts wherever it comes from, so a Python of conda or pyenv is enough.
packages_of_missing_programs() {
    ! $build_only || return 0
    local program package
    local -A named=()
    while read -r program package; do
        [[ -z "$program" || "$program" == \#* ]] && continue
        command -v "$program" >/dev/null 2>&1 && continue
        [[ -n ${named[$package]:-} ]] || printf '%s\n' "$package"
        named[$package]=1
    done <"$program_list"
}

install_packages() {
    local as_root=()
    if ((EUID != 0)); then
        command -v sudo >/dev/null 2>&1 ||
            fail "these packages are missing and there is no sudo; as root, run: apt-get install $*
       $without_root"
        as_root=(sudo)
        # The line of progress would hide the question for a password.
        printf 'setup: using sudo to install %s\n' "$*" >&2
        sudo bash -c true || fail "sudo failed; as root, run: apt-get install $*
       $without_root"
    fi
    # A machine that was never updated has no package lists; one that was may install without asking the network.
    local install='apt-get install --yes --no-install-recommends "$@"'
    "$here/stage.sh" setup "Installing missing packages ($#)" "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
        bash -c "$install || { apt-get update && $install; }" install "$@" ||
        fail "could not install $*; that needs root and internet access.
       $without_root"
}

installation_advice() {
    if has_program apt-get; then
        echo 'Install them with scripts/setup.sh, or as root with apt-get install.'
    elif has_program dnf; then
        echo "As root, with RPM Fusion's FFmpeg, which has x264: dnf install openblas-devel fftw-devel ffmpeg-devel
         libjpeg-turbo-devel libpng-devel libwebp-devel sqlite-devel openssl-devel zlib-devel libarchive-devel
         libcurl-devel pkgconf-pkg-config
       The SQLite of RHEL 8 and 9 is too old; use conda-forge there."
    elif has_program pacman; then
        echo 'As root: pacman -S openblas fftw ffmpeg libjpeg-turbo libpng libwebp sqlite openssl zlib libarchive curl pkgconf'
    else
        echo "Install them with this system's package manager, or add their folders to PKG_CONFIG_PATH."
    fi
}

# Usage: require_version LIBRARY OLDEST TITLE
require_version() {
    pkg-config --exists "$1" 2>/dev/null || return 0
    pkg-config --atleast-version="$2" "$1" ||
        fail "$3 or newer is needed, found $1 $(pkg-config --modversion "$1") in $(pkg-config --variable=libdir "$1").
       $without_root"
}

# Only the library knows how it was built, so this runs the program's own checks.
probe_ffmpeg() (
    local flag flags=() compiler=clang shim="$here/../Sources/System/CLibAV"
    while read -r flag; do
        case $flag in
        -I*) flags+=("$flag") ;;
        -rpath=*) flags+=(-Xlinker "$flag") ;;
        esac
    done < <("$here/library-flags.sh")
    has_program clang || compiler=cc
    # Clusters often forbid running programs in /tmp.
    mkdir -p "$here/../.build" && scratch="$(mktemp --directory "$here/../.build/probe-XXXXXX")" || exit
    trap 'rm -rf "$scratch"' EXIT
    "$compiler" -w -I"$shim/include" "$here/probe-ffmpeg.c" "$shim/libav.c" ${flags[@]+"${flags[@]}"} -ldl -pthread \
        -o "$scratch/probe" && "$scratch/probe"
)

# Scoring videos needs neither H.264 encoding nor AVIF, so the build goes on without them.
check_ffmpeg() {
    local answer writes_h264 reads_avif version
    if ! answer="$(probe_ffmpeg)"; then
        warn 'a test program for FFmpeg failed, see above. After the build, `i2vbench doctor` checks H.264 and AVIF.'
        return
    fi
    read -r writes_h264 reads_avif version <<<"$answer"
    ((reads_avif)) ||
        warn "FFmpeg $version cannot read AVIF. Convert such images to PNG, or use FFmpeg 5.1 or newer with dav1d."
    ((writes_h264 == 0)) || return 0
    local problem="FFmpeg $version has no libx264 encoder, so it cannot write H.264, and the demo and the tests will fail.
       Generate with --lossless, or use an FFmpeg with x264.
       $without_root"
    if $only_check; then fail "$problem"; else warn "$problem"; fi
}

main() {
    local option
    for option; do
        case $option in
        --check) only_check=true ;;
        --build-only) build_only=true ;;
        *) fail "unknown option $option; expected --check or --build-only" ;;
        esac
    done
    check_swift
    local missing=()
    mapfile -t missing < <(missing_packages)
    if ((${#missing[@]} > 0)); then
        if $only_check || ! has_program apt-get; then
            fail "these packages are missing: ${missing[*]}
       $(installation_advice)
       $without_root"
        fi
        install_packages "${missing[@]}"
        mapfile -t missing < <(missing_packages)
        ((${#missing[@]} == 0)) || fail "still missing after the installation: ${missing[*]}"
    fi
    require_version sqlite3 "$required_sqlite" "SQLite $required_sqlite"
    require_version libavformat "$required_libavformat" 'FFmpeg 4.4'
    check_ffmpeg
}

main "$@"
