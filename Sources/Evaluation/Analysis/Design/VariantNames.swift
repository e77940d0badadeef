// Parsers for the forms of variant names from which ``FactorGuess`` reads factors.

import Foundation

/// Names such as `cfg=7.5,steps=25` or `ours_cfg=7.5_num_steps=25`, all with the same keys.
struct AssignedNames {
    struct Reading {
        /// The text before the first key, which is usually empty.
        var prefix: String
        var values: [String]
    }

    private(set) var keys: [String] = []
    private(set) var readings: [Reading] = []

    var variedKeys: [String] {
        keys.indices.filter { index in Set(readings.map { $0.values[index] }).count > 1 }.map { keys[$0] }
    }

    /// - Returns: nil unless all names have the same keys in the same order.
    init?(_ names: [String]) {
        let pieces = names.map { $0.components(separatedBy: "=") }
        guard let count = pieces.first?.count, count > 1, pieces.allSatisfy({ $0.count == count }) else {
            return nil
        }

        // The text between two equals signs is a value and the next key. The key is the ending that all names have in common.
        var columns: [[String]] = []
        for position in 0..<count - 1 {
            let texts = pieces.map { $0[position] }
            guard let key = Self.commonKey(of: texts, followsValue: position > 0) else { return nil }
            keys.append(key)
            columns.append(texts.map { Self.value(in: $0, before: key) })
        }
        // `cfg=7.5/videos` has the level 7.5, but `sampler=dpm_solver` keeps its end.
        let last = pieces.map { $0[count - 1] }
        let shortened = last.withoutCommonEnding
        let areValues = shortened.allSatisfy { Double($0) != nil || ComponentLevel.isOn($0) != nil }
        columns.append(areValues ? shortened : last)

        readings = names.indices.map { row in
            Reading(prefix: columns[0][row], values: columns.dropFirst().map { $0[row] })
        }
        guard Set(keys).count == keys.count, !readings.contains(where: { $0.values.contains("") }) else {
            return nil
        }
    }

    private static let separators: Set<Character> = [",", ";", " ", "/", "_", "-"]

    private static func value(in text: String, before key: String) -> String {
        var value = text.dropLast(key.count)
        while let last = value.last, separators.contains(last) { value.removeLast() }
        return String(value)
    }

    private static func commonKey(of texts: [String], followsValue: Bool) -> String? {
        let first = texts[0]
        // No key has a comma or a space.
        let start = first.lastIndex { ",; /".contains($0) }.map(first.index(after:)) ?? first.startIndex
        let candidates = first[start...].indices.filter { first[$0].isLetter }.map { String(first[$0...]) }
        return candidates.first { key in
            texts.allSatisfy { text in
                guard text.hasSuffix(key) else { return false }
                return text.dropLast(key.count).last.map(separators.contains) ?? !followsValue
            }
        }
    }
}

/// A name that says which components a variant lacks: `wo_frameinit`, `ours-no-cfg`, `w/o A & B`, `w.o.SAF`.
struct RemovalName {
    /// The text before the first removed component, which is usually empty.
    var prefix: String
    private var parts: [String]

    init?(_ name: String) {
        let marker = #/(?i)(?:^|[-_ .,(]+)(?:without|w[-_./]?o|no)[-_ .]+/#
        guard let first = name.firstMatch(of: marker) else { return nil }
        prefix = String(name[..<first.range.lowerBound])
        let listed = name[first.range.upperBound...].replacing(marker, with: "+")
            .replacing(#/(?i)[-_ ]and[-_ ]/#, with: "+")
        parts = listed.split { "+&,".contains($0) }
            .map { $0.trimmingCharacters(in: CharacterSet(charactersIn: " _-)")) }.filter { !$0.isEmpty }
        guard !parts.isEmpty else { return nil }
    }

    /// The components that each name lacks.
    ///
    /// `wo_a_b` lacks two components only if both are known by themselves: from other names, or as ConsistI2V's.
    static func components(of names: [RemovalName]) -> [[String]] {
        let known = (Ablation.Component.allCases.map(\.rawValue) + names.flatMap(\.parts)).uniqued(
            by: Spelling.init)
        return names.map { name in
            name.parts.flatMap { part in
                let words = part.split { "_- ".contains($0) }.map(String.init)
                return components(in: words[...], known: known) ?? [part]
            }.uniqued()
        }
    }

    /// Divides words into as short known components as possible; nil if that leaves some over.
    private static func components(in words: ArraySlice<String>, known: [String]) -> [String]? {
        guard !words.isEmpty else { return [] }
        for count in 1...words.count {
            let spelling = Spelling(words.prefix(count).joined())
            guard let component = known.first(where: { Spelling($0) == spelling }),
                let rest = components(in: words.dropFirst(count), known: known)
            else { continue }
            return [component] + rest
        }
        return nil
    }
}

/// The words for the two levels of a component.
package enum ComponentLevel {
    private static let on = Set(["on", "true", "yes", "with", "w", "enabled"].map(Spelling.init))
    private static let off = Set(["off", "false", "no", "without", "wo", "disabled"].map(Spelling.init))

    /// Returns true for words such as `on`, false for words such as `off`, and nil for any other level.
    package static func isOn(_ level: String) -> Bool? {
        if level == Ablation.level(isOn: true) { return true }
        if level == Ablation.level(isOn: false) { return false }
        let spelling = Spelling(level)
        if on.contains(spelling) { return true }
        return off.contains(spelling) ? false : nil
    }

    package static func isOff(_ level: String?) -> Bool { level.flatMap(isOn) == false }
}

extension [String] {
    /// The names without the ending that all of them share, such as `-videos` or `_seed0`.
    var withoutCommonEnding: [String] {
        guard count > 1, let first else { return self }
        let endings = first.indices.dropFirst().filter { "-_".contains(first[$0]) }.map { first[$0...] }
        let common = endings.first { ending in allSatisfy { $0.count > ending.count && $0.hasSuffix(ending) }
        }
        return map { String($0.dropLast(common?.count ?? 0)) }
    }

    /// ConsistI2V's components have the order of its paper. Others keep theirs.
    var inOrderOfComponents: [String] {
        let known = Ablation.Component.allCases.map(\.rawValue).filter(contains)
        let isOfPaper = known.count == count || known.count == Ablation.Component.allCases.count
        return isOfPaper ? (known + self).uniqued() : self
    }
}
