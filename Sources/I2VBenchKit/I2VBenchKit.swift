/// What a program gets with `import I2VBenchKit`: the evaluation, and what is built on it.
@_exported import Workflows
@_exported import Harness
