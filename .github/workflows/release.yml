# A tag such as v0.4.0 is tested, and then gets its packages: archive, wheel and container image.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container:
      image: swift:6.3-bookworm
      # The archive is tested in an empty root, which needs unshare and mount.
      options: --init --privileged
    # Optimising every module takes several times as long as the build of the tests.
    timeout-minutes: 180
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - uses: actions/checkout@v5
        with:
          # The test of `pip install git+URL` clones this checkout.
          fetch-depth: 0
          persist-credentials: false
      # In a container, the checkout belongs to another user.
      - run: git config --global --add safe.directory '*'
      # A release is compiled from nothing, without the cache.
      - run: scripts/setup.sh
      - run: make image wheel
      - name: Install what the tests of the packages need
        run: apt-get update && apt-get install --yes --no-install-recommends ffmpeg python3-pip python3-venv
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Install the oldest Python that the wheel supports
        run: micromamba create --yes --quiet --prefix /opt/oldest-python --channel conda-forge python=3.8
      - name: Check that the tag is the program's version
        run: |
          version="$(.build/release/i2vbench --version)"
          if [[ "v${version%% *}" != "$GITHUB_REF_NAME" ]]; then
            echo "the tag is $GITHUB_REF_NAME, but the program is $version" >&2
            exit 1
          fi
      - run: Packaging/test-archive.sh .build/archive/i2vbench-*.tar.zst
      - run: Tests/Cases/run.sh .build/archive/i2vbench-*-"$(uname -m)"/bin/i2vbench
      - run: Packaging/test-image.sh .build/archive/i2vbench-*.oci.tar
      - run: PATH="$PATH:/opt/oldest-python/bin" I2VBENCH_TEST_OLDEST_PYTHON=1 Packaging/test-wheel.sh .build/archive/i2vbench-*.whl
      - name: Collect the packages
        run: |
          mkdir packages
          cp .build/archive/i2vbench-*.{tar.zst,whl,oci.tar} packages/
      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ matrix.runner }}
          path: packages/
          if-no-files-found: error

  # Only this job may write to the repository, and it runs none of its code.
  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - run: sha256sum i2vbench-* >SHA256SUMS
        working-directory: packages
      - uses: softprops/action-gh-release@v2
        with:
          files: packages/*
