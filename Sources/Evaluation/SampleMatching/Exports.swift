// All checks speak of samples and their tables.
@_exported import Samples
