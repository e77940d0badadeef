// Compares strings by bytes. These loops are here because this module is optimised in every build, and they run for every file.
extension String {
    /// Unlike `==`, this tells the Unicode forms of a letter apart.
    package func hasSameBytes(as other: String) -> Bool { utf8.elementsEqual(other.utf8) }

    /// The order of the UTF-8 bytes, which is also that of the Unicode scalars.
    package func precedesByBytes(_ other: String) -> Bool { utf8.lexicographicallyPrecedes(other.utf8) }
}
