#!/usr/bin/env bash
# Prints the folders of resources that the program needs beside it, one a line. The native build system names them
# *.resources, and Swift Build *.bundle.
# Usage: scripts/resources.sh BUILD   (BUILD: where `swift build` put the program)
set -euo pipefail
shopt -s nullglob

for folder in "${1:?usage: scripts/resources.sh BUILD}"/*.{resources,bundle}; do
    [[ ${folder%.*} == *Tests ]] || printf '%s\n' "$folder"
done
