# The libraries of the build, for machines without root. Swift and the system's C headers are not part of it.
#   micromamba env create --file Packaging/environment.yml && micromamba activate i2vbench && make demo
name: i2vbench
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Only the GPL builds have x264, which writes H.264.
  - ffmpeg >=4.4 gpl*
  - sqlite >=3.37
  - fftw
  - openblas * pthreads*
  - libjpeg-turbo
  - libpng
  - libwebp-base
  - libarchive >=3.6
  - libcurl
  - openssl
  - zlib
  - pkg-config
  - make
