# shellcheck shell=bash
# Source this to put Python itself on the PATH. The tests start it hundreds of times, and the shim of a version manager
# takes longer to start than Python does.
python="$(python3 -c 'import sys; print(sys.executable)')"
[[ $python -ef $(command -v python3) ]] || PATH="${python%/*}:$PATH"
