// `import Harness` also gives a program the stages that this module calls, and the metrics that it can ask for.
@_exported import Metrics
@_exported import Planning
@_exported import Reports
@_exported import Results
@_exported import Running
@_exported import StoredWork
