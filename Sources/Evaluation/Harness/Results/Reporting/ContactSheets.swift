import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Reports
import Store
import Synchronization

/// Draws what a reader looks at before trusting a number: input and four frames of a few videos.
struct ContactSheets {
    let report: StoredRun
    /// The folder of the run's own report, which has the copies of the input images.
    let home: URL
    /// nil if the sheets are drawn by a later command than the one that evaluated the run.
    let inputs: ReportWriter.Inputs?
    let decoder: GuardedDecoder

    /// Rows of one sheet at most, and of one category in it.
    fileprivate static let rowLimit = 16
    fileprivate static let categoryLimit = 3
    /// Part of the file names' hash. Raise it when the drawing changes, so that existing sheets are replaced.
    private static let style = 3

    /// Draws the sheets into `folder/assets`. A sheet's name follows from the videos on it, so one that is there
    /// already is not drawn again.
    func write(to folder: URL) throws -> [ReportContent.Picture] {
        var pictures: [ReportContent.Picture] = []
        let samples = bySample().filter(canBeShown)
        if !samples.isEmpty {
            let label = report.plan.systems[0].id
            let title = report.plan.systems.count > 1 ? "Samples (\(label))" : "Samples"
            pictures.append(
                try sheet(
                    "samples", title: title, units: samples, naming: { named($0.sample, $0) }, in: folder))
        }
        let grids = try gridSheets(in: folder)
        pictures += grids
        let systems = bySystem().filter(canBeShown)
        let titles = report.plan.systems.withShortTitles.map(\.title)
        if !systems.isEmpty, grids.isEmpty {
            pictures.append(
                try sheet(
                    "systems", title: "The same samples by model", units: systems,
                    naming: { named("\($0.sample): \(titles[$0.system])", $0) },
                    in: folder))
        }
        return pictures
    }

    /// The samples whose input images the sheets need.
    var shownSamples: [String] { (bySample() + bySystem()).map(\.sample) + samplesOfGrid }

    /// A video may be gone by the time of a later command. The sheet then needs another name than the complete one.
    private func canBeShown(_ unit: RunUnit) -> Bool {
        guard inputs == nil, let file = unit.file else { return unit.file != nil }
        return (try? FileHash.of(report.store.absolute(file.path))) == file.sha256
    }

    /// “demo weights” or the like, if that holds for all models. The image says it, since it may be seen without the report.
    private var commonWeights: String? {
        let labels = report.plan.systems.map(\.weightsLabel).uniqued()
        return labels.count == 1 ? labels[0] : nil
    }

    /// A row's label. It names the weights only if the models differ in them.
    private func named(_ name: String, _ unit: RunUnit) -> String {
        guard commonWeights == nil, let weights = report.plan.systems[unit.system].weightsLabel else {
            return name
        }
        return "\(name) (\(weights))"
    }

    var finished: [RunUnit] {
        report.units.filter { $0.status == .finished && $0.seed == report.seed(of: $0.system) }
    }

    /// The first samples of every category, as the first system made them.
    private func bySample() -> [RunUnit] {
        let units = finished.filter { $0.system == 0 }
        let groups = Dictionary(grouping: units) { report.key($0).category }
        let each = max(1, min(Self.categoryLimit, Self.rowLimit / max(1, groups.count)))
        var taken: [String: Int] = [:]
        return Array(
            units.filter { unit in
                let category = report.key(unit).category
                taken[category, default: 0] += 1
                return taken[category, default: 0] <= each
            }.prefix(Self.rowLimit))
    }

    /// A few samples, each as every system made it.
    private func bySystem() -> [RunUnit] {
        let count = report.plan.systems.count
        guard count > 1 else { return [] }
        // Models that stop early share only the first samples of their order.
        let shared = report.plan.stopping.map { $0.order.prefix($0.sampleCounts[0]) }
        let names = report.samples.filter { shared?.contains($0.id) ?? true }.uniqued(by: \.category)
            .prefix(max(1, Self.rowLimit / count)).map(\.id)
        return names.flatMap { name in finished.filter { $0.sample == name } }
    }

    private func sheet(
        _ name: String, title: String, units: [RunUnit], naming: (RunUnit) -> String, in folder: URL
    ) throws -> ReportContent.Picture {
        let lengths = Set(units.compactMap(\.file?.frames))
        let titles = Self.titles(lengths)
        let withInput = units.contains { input($0) != nil }
        let path = try draw(name, units, naming, in: folder) {
            ContactSheet(
                rows: try units.compactMap { try row($0, label: naming($0), withInput: withInput) },
                columnTitles: (withInput ? ["input"] : []) + titles)
        }
        let columns = (withInput ? "the input image, then " : "") + titles.joined(separator: ", ")
        return ReportContent.Picture(path: path, title: title, caption: "Columns: \(columns).")
    }

    /// Draws a sheet, unless it is there already: its name follows from what is on it.
    private func draw(
        _ name: String, _ units: [RunUnit], _ naming: (RunUnit) -> String, in folder: URL,
        _ sheet: () throws -> ContactSheet
    ) throws -> String {
        let rows = units.map { "\(naming($0)) \($0.file?.sha256 ?? "")" }
        let content = (["\(Self.style) \(commonWeights ?? "")"] + rows).joined(separator: "\n")
        let path = "assets/\(name)-\(SHA256.hex(of: content.utf8).prefix(12)).png"
        let (file, assets) = (folder.appendingPathComponent(path), folder.appendingPathComponent("assets"))
        guard !FileManager.default.fileExists(atPath: file.path) else { return path }
        try RunnerError.makeFolder(assets.path)
        var labelled = try sheet()
        labelled.remark = commonWeights ?? ""
        try PNGWriter.write(labelled.render(), to: file.path)
        return path
    }
}

extension ContactSheets {
    private func input(_ unit: RunUnit) -> RGBImage? {
        guard let copy = report.samplesByID[unit.sample].flatMap(GalleryFiles.name) else { return nil }
        return try? MediaDecoder().image(at: home.appendingPathComponent(copy).path)
    }

    /// Input and frames of one video; nil when its file cannot be read any more.
    private func row(_ unit: RunUnit, label: String, withInput: Bool) throws -> ContactSheet.Row? {
        guard let file = unit.file else { return nil }
        let path = try inputs?.plan.path(of: unit, in: report.store) ?? report.store.absolute(file.path)
        // A file that was changed since has no value here, and no picture.
        guard (try? FileHash.of(path)) == file.sha256,
            var images = try? inputs?.decoded?.frames(ShownFrames.places(file.frames), of: file.sha256)
                ?? frames(path, of: file, at: ShownFrames.places(file.frames))
        else { return nil }
        if withInput, let first = images.first {
            let blank = RGBImage(
                width: first.width, height: first.height,
                pixels: [UInt8](repeating: 255, count: first.width * first.height * 3))
            images.insert(input(unit) ?? blank, at: 0)
        }
        return ContactSheet.Row(label: label, images: images)
    }

    private func frames(_ path: String, of file: VideoFile, at places: [Int]) throws -> [RGBImage] {
        try decoder.decode(path, content: file.sha256) {
            let images = try VideoReader.frames(of: path, at: places) { $0 }
            return places.compactMap { images[$0] }
        }
    }

    private static func titles(_ lengths: Set<Int>) -> [String] {
        guard lengths.count == 1, let frames = lengths.first else {
            return ["first frame", "one third", "two thirds", "last frame"]
        }
        return ShownFrames.places(frames).map { "frame \($0)" }
    }
}

extension ContactSheets {
    /// Samples that are shown for all settings.
    private static let gridSamples = 2

    private var samplesOfGrid: [String] {
        guard report.plan.systems.count(where: \.isGridPoint) > 1 else { return [] }
        return report.samples.uniqued(by: \.category).prefix(Self.gridSamples).map(\.id)
    }

    /// One sheet for each of the first samples of a grid: a row for every number of noise steps, a column for every
    /// stop frequency, the middle and the last frame in each cell.
    func gridSheets(in folder: URL) throws -> [ReportContent.Picture] {
        try samplesOfGrid.enumerated().compactMap { place, sample in
            try gridSheet(sample, number: place + 1, in: folder)
        }
    }

    private func gridSheet(_ sample: String, number: Int, in folder: URL) throws -> ReportContent.Picture? {
        let units = finished.filter { $0.sample == sample && report.plan.systems[$0.system].isGridPoint }
            .filter(canBeShown)
        guard let first = units.first, let length = first.file?.frames else { return nil }
        func level(of name: String, _ unit: RunUnit) -> String? {
            report.plan.systems[unit.system].factorSettings.first { $0.name == name }?.level
        }
        let steps = units.map { level(of: VariantSetting.noiseStep, $0) }.uniqued()
        let stops = units.compactMap { level(of: VariantSetting.stopFrequency, $0) }.uniqued()
        let path = try draw("grid\(number)", units, { "\($0.system)" }, in: folder) {
            var rows: [ContactSheet.Row] = []
            if let input = input(first) {
                rows.append(.init(label: "\(sample): input image", images: [input]))
            }
            rows += steps.map { step -> ContactSheet.Row in
                let columns = step == nil ? [nil] : stops.map(Optional.some)
                let images = columns.flatMap { stop in
                    let unit = units.first {
                        level(of: VariantSetting.noiseStep, $0) == step
                            && level(of: VariantSetting.stopFrequency, $0) == stop
                    }
                    return unit.flatMap(cell) ?? [Self.blank, Self.blank]
                }
                return ContactSheet.Row(
                    label: named(step.map { "τ = \($0)" } ?? "no FrameInit", first), images: images)
            }
            return ContactSheet(
                rows: rows, columnTitles: stops.flatMap { ["D₀ = \($0)", ""] })
        }
        let frames = Self.gridFrames(length).map { "\($0)" }.joined(separator: " and ")
        let weights = report.plan.systems[first.system].weightsLabel.map { "; \($0)" } ?? ""
        return ReportContent.Picture(
            path: path, title: "FrameInit grid of \(sample)",
            caption:
                "Rows: τ, steps of noise; columns: D₀, stop frequency; frames \(frames) of each\(weights).")
    }

    /// Middle and last.
    private static func gridFrames(_ frames: Int) -> [Int] { [max(0, frames / 2 - 1), frames - 1] }

    /// The chosen frames of a video; nil when its file cannot be read any more.
    private func cell(_ unit: RunUnit) -> [RGBImage]? {
        unit.file.flatMap { file in
            try? frames(report.store.absolute(file.path), of: file, at: Self.gridFrames(file.frames))
        }
    }

    /// Stands for a video that is not there.
    private static let blank = RGBImage(width: 1, height: 1, pixels: [255, 255, 255])
}

/// Keeps the frames that a report shows, so that the first videos are not decoded twice.
package final class ShownFrames: Sendable {
    private struct State {
        /// By SHA-256 of the video, then by place.
        var frames: [String: [Int: RGBImage]] = [:]
        var bytes = 0
    }

    private let state = Mutex(State())
    private static let byteLimit = 1 << 28

    /// Those that sheets show unless videos fail: the first of the first categories.
    private let samples: Set<String>

    init(_ members: [SampleRecord]) {
        let groups = Dictionary(grouping: members, by: \.category)
        samples = Set(
            members.map(\.category).uniqued().prefix(ContactSheets.rowLimit).flatMap { category in
                groups[category, default: []].prefix(ContactSheets.categoryLimit).map(\.id)
            })
    }

    /// Keeps the frames of a sample that is shown, while there is room.
    func keep(_ frames: [Int: RGBImage], of video: String, sample: String) {
        guard samples.contains(sample) else { return }
        let bytes = frames.values.map(\.pixels.count).reduce(0, +)
        state.withLock { state in
            guard !frames.isEmpty, state.bytes + bytes <= Self.byteLimit else { return }
            state.bytes += bytes
            state.frames[video] = frames
        }
    }

    /// The frames at these places; nil where one of them was not kept.
    func frames(_ places: [Int], of video: String) -> [RGBImage]? {
        let kept = state.withLock { $0.frames[video] }
        let found = places.compactMap { kept?[$0] }
        return found.count == places.count ? found : nil
    }

    /// First, one third, two thirds, last: frames 0, 5, 10 and 15 of sixteen.
    static func places(_ frames: Int) -> [Int] { (0..<4).map { ($0 * (frames - 1) + 1) / 3 } }
}
