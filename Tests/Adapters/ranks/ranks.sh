#!/bin/sh
# Starts a model with two ranks: i2vbench sweep demo --generator ranks.sh
exec torchrun --standalone --local-addr 127.0.0.1 --nproc-per-node 2 "$(dirname "$0")/ranks.py"
