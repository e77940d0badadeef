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

# Every container needs --init. GitHub's own first process does not reap orphans, so killed workers would stay as zombies.
jobs:
  lint:
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-bookworm
      options: --init
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # In a container, the checkout belongs to another user.
      - run: git config --global --add safe.directory '*'
      - run: .ci/run lint

  build:
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-bookworm
      options: --init
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: prepare
        uses: ./.github/actions/prepare
        with:
          cache: debian
      - run: .ci/run build
      - if: steps.prepare.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with:
          path: .build
          key: ${{ steps.prepare.outputs.key }}

  # Each job finds the build in the cache. If it has been evicted, the job builds again.
  debian:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        # Both tiers of .ci/run.
        job: [tests, manual, demo, scenarios gpu, library, browser, adapters, slurm, packages]
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-bookworm
      # The packages are tested in an empty root, and some tests on a full disk. Both need unshare and mount.
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # The test of `pip install git+URL` clones this checkout.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: debian
      - run: .ci/run ${{ matrix.job }}

  # The README's two commands, after the set-up alone.
  ubuntu:
    strategy:
      fail-fast: false
      matrix:
        release: [jammy, noble]
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-${{ matrix.release }}
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: prepare
        uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.release }}
      - run: make demo
      - run: make test
      - if: steps.prepare.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with:
          path: .build
          key: ${{ steps.prepare.outputs.key }}

  # The demo and all tests with the oldest and the newest supported libraries.
  libraries:
    strategy:
      fail-fast: false
      matrix:
        job: [oldest, newest]
    runs-on: ubuntu-latest
    container:
      image: swift:6.3-bookworm
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - run: apt-get update && apt-get install --yes --no-install-recommends python3
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ matrix.job }}

  arm:
    runs-on: ubuntu-24.04-arm
    container:
      image: swift:6.3-bookworm
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - run: .ci/run demo packages
      - run: make test && scripts/test.sh release --filter TensorTests
        env:
          I2VBENCH_STRICT: "1"
