#!/usr/bin/env bash
# Makes this machine able to build, test and pack i2vbench: checks for Swift and installs the Debian or Ubuntu packages
# that are missing.
# Does nothing, and needs no network, when everything is there. Run as often as you like.
# Usage: scripts/setup.sh [--check] [--build-only]
#   --check       only say what is missing
#   --build-only  leave out the programs that only the tests and the packages need
set -euo pipefail

readonly required_swift_major=6
readonly required_swift_minor=2
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
readonly package_list="$here/debian-packages.txt"
readonly program_list="$here/debian-programs.txt"
only_check=false
build_only=false

fail() {
    printf 'setup: %s\n' "$*" >&2
    exit 1
}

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

# The names in the list that dpkg does not report as installed, one a line.
missing_packages() {
    local package status
    while read -r package; do
        [[ -z "$package" || "$package" == \#* ]] && continue
        status="$(dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null || true)"
        # Several architectures answer with one status each.
        [[ "$status" == *installed* && "$status" != *not-installed* ]] || printf '%s\n' "$package"
    done <"$package_list"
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
            fail "these packages are missing and there is no sudo; as root, run: apt-get install $*"
        as_root=(sudo)
    fi
    printf 'setup: installing %s\n' "$*" >&2
    # A machine that was never updated has no package lists; one that was may install without asking the network.
    if ! "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@" >&2; then
        "${as_root[@]}" apt-get update >&2 || fail "apt-get update failed; is there a network?"
        "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@" >&2 ||
            fail "could not install: $*"
    fi
}

# Machines that are not Debian's: names the packages; ends well where all libraries can be found.
check_elsewhere() {
    local libraries=(openblas fftw3f libavformat libavcodec libavutil libswscale libjpeg libwebpdemux sqlite3 libssl zlib libcurl)
    local library missing=()
    command -v pkg-config >/dev/null 2>&1 || missing+=(pkg-config)
    for library in "${libraries[@]}"; do
        pkg-config --exists "$library" 2>/dev/null || missing+=("$library")
    done
    if ((${#missing[@]} == 0)); then
        mapfile -t missing < <(packages_of_missing_programs)
        ((${#missing[@]} > 0)) || exit 0
        fail "not found: the programs of ${missing[*]}. Install them with this system's package manager."
    fi
    local family packages
    family="$(. /etc/os-release 2>/dev/null && printf '%s %s' "${ID:-}" "${ID_LIKE:-}")" || true
    case " $family " in
    *fedora* | *rhel*)
        packages="dnf install openblas-devel fftw-devel libavformat-free-devel libavcodec-free-devel libavutil-free-devel
         libswscale-free-devel libjpeg-turbo-devel libwebp-devel sqlite-devel openssl-devel zlib-devel libcurl-devel pkgconf-pkg-config"
        ;;
    *arch*) packages="pacman -S openblas fftw ffmpeg libjpeg-turbo libwebp sqlite openssl zlib curl pkgconf" ;;
    *) packages="the development packages of these libraries; $package_list has their names on Debian" ;;
    esac
    fail "not found: ${missing[*]}
       This script installs packages only on Debian and Ubuntu. On this system, install them yourself:
         $packages
       Or use the release archive, which needs none of them: see docs/installation.md"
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
    command -v dpkg-query >/dev/null 2>&1 || check_elsewhere
    local missing=()
    mapfile -t missing < <(missing_packages)
    if ((${#missing[@]} > 0)); then
        ! $only_check || fail "these packages are missing: ${missing[*]}
       Install them with scripts/setup.sh, or as root with apt-get install."
        install_packages "${missing[@]}"
        mapfile -t missing < <(missing_packages)
        ((${#missing[@]} == 0)) || fail "still missing after the installation: ${missing[*]}"
    fi
}

main "$@"
