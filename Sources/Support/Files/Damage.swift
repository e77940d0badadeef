/// An error in the contents of a file, as what was expected and what was found. The caller adds the file's name.
package struct Damage: Error, Equatable {
    package let expected: String
    package let found: String

    package init(_ expected: String, _ found: String) { (self.expected, self.found) = (expected, found) }
}
