import Records

extension WorkerDescription {
    /// The names that a component cannot have, because they mean something else in `--rows`.
    private static let reservedNames = ["", "full", "paper", "factorial"].map(Spelling.init)

    /// The declared components, or else the paper's three if it has all their flags.
    ///
    /// - Throws: `WorkerError.unusable` for a declaration that no ablation could follow.
    package func modelComponents(of path: String) throws -> [ModelComponent] {
        guard let components else { return paperComponents }
        let advice =
            "For example: components={\"Memory\": \"use_memory\"}, with options={\"use_memory\": True}."
        var names = Set(Self.reservedNames)
        var flags: Set<String> = []
        return try components.map { component in
            guard !component.name.contains(where: "+,&".contains),
                names.insert(Spelling(component.name)).inserted
            else {
                throw WorkerError.unusable(
                    path: path,
                    expected:
                        "different names for its components, without + , & and other than full, paper and factorial",
                    found: component.name, advice: advice)
            }
            guard options?[component.option]?.kind == .flag, flags.insert(component.option).inserted else {
                throw WorkerError.unusable(
                    path: path,
                    expected: "a flag of its own among the options for the component \(component.name)",
                    found: component.option, advice: advice)
            }
            let isOnByDefault = defaultValue(of: component.option) == .flag(true)
            return ModelComponent(component.name, option: component.option, offValue: !isOnByDefault)
        }
    }

    private var paperComponents: [ModelComponent] {
        let found = Ablation.Component.allCases.map(\.declaration).compactMap {
            component -> ModelComponent? in
            guard
                let name = options?.keys.spelt(like: component.option) ?? option(withAlias: component.option),
                options?[name]?.kind == .flag
            else { return nil }
            return ModelComponent(component.name, option: name)
        }
        return found.includesPaperComponents ? found : []
    }
}
