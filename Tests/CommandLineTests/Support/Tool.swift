// Every test of this target starts the program with `Tool`, in a `Workspace` or a `Project`.
@_exported import SharedCases
