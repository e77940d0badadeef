import Networks
import Records

/// A part of ConsistI2V that an ablation can switch off.
struct ConsistI2VComponent: Sendable {
    /// In the order in which an ablation removes them. Options, rows, titles and tables follow from this list.
    static let all: [ConsistI2VComponent] = [
        ConsistI2VComponent(
            Ablation.Component.frameInit.declaration, \.hasFrameInit, help: "Disable FrameInit."),
        ConsistI2VComponent(
            Ablation.Component.temporalConditioning.declaration, \.conditioning.temporal,
            inCheckpoint: { $0.conditioning.temporal },
            help: "Disable temporal first-frame conditioning (T.Cond)."
        ),
        ConsistI2VComponent(
            Ablation.Component.spatialConditioning.declaration, \.conditioning.spatial,
            inCheckpoint: { $0.conditioning.spatial },
            help: "Disable spatial first-frame conditioning (S.Cond)."),
    ]

    let declaration: ModelComponent
    let setting: any WritableKeyPath<ConsistI2VSettings, Bool> & Sendable
    private let isInCheckpoint: (@Sendable (ConsistI2VConfig) -> Bool)?
    private let help: String

    /// - Parameter isInCheckpoint: whether a U-Net was trained with it; nil for a component that needs no training.
    init(
        _ declaration: ModelComponent, _ setting: any WritableKeyPath<ConsistI2VSettings, Bool> & Sendable,
        inCheckpoint isInCheckpoint: (@Sendable (ConsistI2VConfig) -> Bool)? = nil, help: String
    ) {
        self.declaration = declaration
        self.setting = setting
        self.isInCheckpoint = isInCheckpoint
        self.help = help
    }

    var option: SettingOption<ConsistI2VSettings> {
        .flag(declaration.option, help) { $0[keyPath: setting] = false }
    }

    func isMissing(from unet: ConsistI2VConfig) -> Bool {
        isInCheckpoint?(unet) == false
    }
}

extension ConsistI2VSettings {
    var hasFrameInit: Bool {
        get { frameInit != nil }
        set { frameInit = newValue ? frameInit ?? FrameInit() : nil }
    }

    /// Further components are part of a video's identity only while they are off, so that adding one keeps stored videos valid.
    var furtherRemovals: [ModelComponent] {
        let removed = ConsistI2VComponent.all.filter { !self[keyPath: $0.setting] }
        return removed.map(\.declaration).filter { Ablation.Component(rawValue: $0.name) == nil }
    }
}
