import Media

/// The training and test splits of the demo clips. They never overlap.
public enum DemoSplit: String, Sendable, CaseIterable, Codable {
    case train, test

    /// Seeds of the split. A clip's seed is `seeds.lowerBound` plus its number.
    public var seeds: Range<UInt64> {
        switch self {
        case .test: 0..<1_000_000
        case .train: 1_000_000..<1_000_000_000
        }
    }
}

/// One rendered demo clip. Category and seed decide every pixel.
public struct DemoClip: Sendable {
    public let category: String
    public let split: DemoSplit
    /// Number within category and split, starting at 0.
    public let number: Int
    /// The prompt, such as "a red ball rolls to the right on green grass".
    public let caption: String
    public let objects: [String]
    public let scene: String
    public let motion: [String]
    private let renderer: Renderer

    /// Stable id. Seeds for generation are derived from it.
    public var id: String { Self.id(category: category, split: split, number: number) }

    static func id(category: String, split: DemoSplit, number: Int) -> String {
        let digits = String(number)
        let padded = String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        return split == .test ? "\(category)-\(padded)" : "\(category)-\(split.rawValue)-\(padded)"
    }

    /// All categories.
    public static var categories: [String] { Scene.categories.map(\.name) }

    /// Returns nil if there is no such category. The number must be within the split.
    public init?(category: String, split: DemoSplit, number: Int, width: Int, height: Int) {
        guard let draw = Scene.categories.first(where: { $0.name == category })?.draw else { return nil }
        precondition(number >= 0 && number < split.seeds.count, "clip \(number) is outside its split")
        let seed = split.seeds.lowerBound + UInt64(number)
        var drawn = Scene(random: DemoRandom(category, seed: seed))
        // Cycling through the four kinds makes even a few clips show all of them.
        let words = draw(&drawn, number % 4)
        self.category = category
        self.split = split
        self.number = number
        caption = words.text
        objects = words.objects
        scene = words.scene
        motion = words.motion.map(\.rawValue)
        renderer = Renderer(scene: drawn, width: width, height: height)
    }

    /// Frames 0 ..< count.
    public func frames(_ count: Int) -> [RGBImage] { (0..<count).map(renderer.image(at:)) }

    public func frame(_ index: Int) -> RGBImage { renderer.image(at: index) }

    /// Exact motion from frame `index` to `index + 1`.
    public func flow(from index: Int) -> OpticalFlow { renderer.flow(from: index) }

    /// Positions of the `objects` in a frame, as far as visible.
    public func boxes(at index: Int) -> [NamedBox] { renderer.boxes(of: objects, at: index) }
}

extension Scene {
    /// The function that draws a clip of each category. Its second argument selects one of four kinds.
    fileprivate static let categories: [(name: String, draw: @Sendable (inout Scene, Int) -> Caption)] = [
        ("balls", { $0.balls($1) }), ("vehicles", { $0.vehicles($1) }), ("boats", { $0.boats($1) }),
        ("sky", { $0.sky($1) }), ("fish", { $0.fish($1) }), ("landscapes", { $0.landscapes($1) }),
        ("houses", { $0.houses($1) }), ("windmills", { $0.windmills($1) }),
    ]
}

/// The prompt and the labels of a demo clip.
struct Caption: Sendable, Hashable {
    /// A full description, such as "a red ball rolls to the right on green grass".
    var text: String
    var objects: [String]
    /// The scene label, in one or two words.
    var scene: String
    var motion: [MotionWord]
}

/// The motion labels of demo clips.
enum MotionWord: String, Sendable, Hashable, CaseIterable {
    case left, right, up, down, rotate
    case zoomIn = "zoom in"
    case zoomOut = "zoom out"

    static func horizontal(toRight: Bool) -> MotionWord { toRight ? .right : .left }
}

extension String {
    var withArticle: String {
        guard let first = unicodeScalars.first else { return self }
        return ("aeiou".unicodeScalars.contains(first) ? "an " : "a ") + self
    }
}
