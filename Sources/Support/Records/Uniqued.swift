/// Removes duplicates and forms groups, in a way that keeps the order of the elements.
extension Sequence {
    /// Returns the first element with each key, in their order.
    package func uniqued<Key: Hashable>(by key: (Element) -> Key) -> [Element] {
        var seen: Set<Key> = []
        return filter { seen.insert(key($0)).inserted }
    }

    /// Groups the elements by key. The groups are in the order of their first elements.
    package func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        var indices: [Key: Int] = [:]
        var groups: [[Element]] = []
        for element in self {
            let key = key(element)
            if let index = indices[key] {
                groups[index].append(element)
            } else {
                indices[key] = groups.count
                groups.append([element])
            }
        }
        return groups
    }
}

extension Sequence where Element: Hashable {
    /// The elements in their order, each once.
    package func uniqued() -> [Element] { uniqued(by: \.self) }
}

extension Collection {
    /// The collection, or nil if it is empty.
    package var unlessEmpty: Self? { isEmpty ? nil : self }
}
