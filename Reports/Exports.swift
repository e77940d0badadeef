// `import Reports` also gives a program the values and tests that the pages show.
@_exported import Analysis
