# Two commands: `make demo` builds and ends with a report; `make test` checks this installation.

SHELL := /bin/bash
CONFIGURATION := release
BUILD := .build/$(CONFIGURATION)
MACHINE := $(shell uname -m)
FORMATTED := Package.swift Sources Tests Metrics Benchmarks Reports

.PHONY: help setup setup-build setup-packages build program demo archive wheel image install test test-all test-quick check-accuracy gpu-placement docs lint format benchmark clean
# The set-up has to finish before a build starts.
.NOTPARALLEL:

help:
	@printf '%s\n' \
	    'make demo        set up, build, run the demo ablation, print the path of its report' \
	    'make test        set up and check every kernel, network, metric and main command once' \
	    'make test-all    set up and run all Swift tests; .ci/run all adds the manual, packages and adapters' \
	    'make check-accuracy  recompute a small sweep with Python libraries; takes CLIPS=folder, WEIGHTS=folder, LIMIT=n' \
	    'make build       set up and build i2vbench and i2vbench-benchmark' \
	    'make program     set up and build the program alone, as the demo does' \
	    'make archive     optimise the program fully and pack it with its libraries, for any Linux of this architecture' \
	    'make wheel       the same as a Python package' \
	    'make image       the same as a container image' \
	    'make install     the same into PREFIX, by default ~/.local' \
	    'make docs        the documentation of the library, as a web site' \
	    'make gpu-placement  ask CUDA whether it would run every operation; needs no GPU' \
	    'make benchmark   time kernels and networks on this machine' \
	    'make lint        check Swift formatting, scripts, imports and links' \
	    'make format      format the sources' \
	    'make clean       remove build products and the demo report'

setup:
	@scripts/setup.sh

setup-build:
	@scripts/setup.sh --build-only

setup-packages: setup
	@Packaging/check-machine.sh

build: setup-build
	@scripts/stage.sh build 'Building the programs' scripts/swift.sh build $(CONFIGURATION)

# The program alone. All targets but the packages share one build; scripts/swift.sh says what is optimised.
program: setup-build
	@scripts/stage.sh build 'Building the program' scripts/swift.sh build $(CONFIGURATION) --product i2vbench

demo: program
	@scripts/demo.sh "$(BUILD)/i2vbench"

test: setup
	@scripts/test.sh $(CONFIGURATION) --filter InstallationTests

test-quick: test

test-all: setup
	@scripts/test.sh $(CONFIGURATION)

check-accuracy: program
	@Benchmarks/Accuracy/run.sh "$(BUILD)/i2vbench" $(if $(CLIPS),--clips "$(CLIPS)") \
	    $(if $(WEIGHTS),--weights "$(WEIGHTS)") $(if $(LIMIT),--limit "$(LIMIT)")

gpu-placement: setup
	scripts/gpu-placement.sh $(CONFIGURATION)

# Packages optimise every module, unless I2VBENCH_QUICK=1 asks for the build of the other targets. The build is not a
# prerequisite, because `make build archive` would then pack the quick one.
archive: setup-packages
	I2VBENCH_QUICK=$(or $(I2VBENCH_QUICK),0) scripts/swift.sh build $(CONFIGURATION) --product i2vbench
	@Packaging/archive.sh "$(BUILD)" .build/archive

wheel: archive
	@Packaging/wheel.py .build/archive/i2vbench-*-$(MACHINE) .build/archive

image: archive
	@Packaging/image.sh .build/archive/i2vbench-*-$(MACHINE) .build/archive

PREFIX ?= $(HOME)/.local
install: archive
	mkdir -p "$(PREFIX)"
	cp -r .build/archive/i2vbench-*-$(MACHINE)/{bin,lib,share} "$(PREFIX)/"

docs: build
	scripts/docs.sh .build/documentation $(CONFIGURATION)

lint:
	swift format lint --strict --parallel --recursive --configuration .swift-format $(FORMATTED)
	scripts/lint.sh
	scripts/check-imports.py
	scripts/check-links.py

format:
	swift format --in-place --parallel --recursive --configuration .swift-format $(FORMATTED)

benchmark: build
	"$(BUILD)/i2vbench-benchmark"

clean:
	swift package clean
	rm -rf demo-report .build/logs
