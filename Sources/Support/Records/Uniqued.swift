extension Sequence {
    /// The elements in their order, the first with each key.
    package func uniqued<Key: Hashable>(by key: (Element) -> Key) -> [Element] {
        var seen: Set<Key> = []
        return filter { seen.insert(key($0)).inserted }
    }

    /// The elements that share a key, in the order of the first ones.
    package func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        var (indices, groups): ([Key: Int], [[Element]]) = ([:], [])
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
