name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  DEBIAN_FRONTEND: noninteractive

jobs:
  debian:
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-bookworm
      # The packages are tested in an empty root, which needs unshare and mount.
      options: --privileged
    timeout-minutes: 180
    steps:
      - run: apt-get update && apt-get install --yes make
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      # In a container, the checkout belongs to another user.
      - run: git config --global --add safe.directory '*'
      - run: .ci/run

  ubuntu:
    strategy:
      fail-fast: false
      matrix:
        release: [jammy, noble]
    runs-on: ubuntu-latest
    container: swift:6.3-${{ matrix.release }}
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install --yes make python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - run: make test-quick
      - run: make demo
