import Analysis
import Benchmarks
import Media
import Planning
import Store
import StoredWork
import Synchronization

/// Draws a report's contact sheets: images with the input and four frames of a few videos, for a visual check of the numbers.
///
/// There are three kinds. One shows the first samples of each category, as the first variant made them. Another shows a few
/// samples as every variant made them. A sweep over FrameInit's two settings gets grids of their values in place of the second
/// kind. Each file is named after a hash of what it shows, so an existing one is not drawn again.
struct ContactSheets {
    /// The videos and input images of a single run.
    let source: PictureSource
    /// Whether the sheets are drawn by a later command than the one that evaluated the run.
    var isLate = false

    private var report: StoredRun { source.runs[0].report }

    /// Part of the file names' hash. Raise it when the drawing changes, so that existing sheets are replaced.
    private static let style = 3

    func write() throws -> [ReportContent.Picture] {
        var pictures: [ReportContent.Picture] = []
        let samples = bySample().filter(canBeShown)
        if !samples.isEmpty {
            let label = report.plan.variants[0].id
            let title = report.plan.variants.count > 1 ? "Samples (\(label))" : "Samples"
            pictures.append(try sheet("samples", title: title, videos: samples) { named($0.sample, $0) })
        }
        let grids = try zip(samplesOfGrid, 1...).compactMap(gridSheet)
        pictures += grids
        let variants = byVariant().filter(canBeShown)
        let titles = report.plan.variants.withShortTitles.map(\.title)
        if !variants.isEmpty, grids.isEmpty {
            pictures.append(
                try sheet(
                    "systems", title: "The same samples by model", videos: variants,
                    naming: { named("\($0.sample): \(titles[$0.variantIndex])", $0) }))
        }
        return pictures
    }

    /// The samples whose input images the sheets need.
    var shownSamples: [String] { (bySample() + byVariant()).map(\.sample) + samplesOfGrid }

    /// Whether a video can appear on a sheet. Its file may be gone by the time of a later command. It is then left out, which
    /// gives the sheet another name than the complete one.
    private func canBeShown(_ runVideo: RunVideo) -> Bool {
        guard let video = video(runVideo) else { return false }
        return !isLate || video.isUnchanged
    }

    private func video(_ video: RunVideo) -> ShownVideo? { source.video(report.key(video)) }
    private func input(_ runVideo: RunVideo) -> ShownInput? { video(runVideo).flatMap(source.input) }

    /// A label such as “demo weights”, if it holds for all models. It is printed on the image, which may be seen without the
    /// report.
    private var commonWeights: String? {
        let labels = report.plan.variants.map(\.labelOfNamedWeights).uniqued()
        return labels.count == 1 ? labels[0] : nil
    }

    /// Returns a row's label. It names the weights only if the models differ in them.
    private func named(_ name: String, _ video: RunVideo) -> String {
        guard commonWeights == nil, let weights = report.plan.variants[video.variantIndex].labelOfNamedWeights
        else {
            return name
        }
        return "\(name) (\(weights))"
    }

    /// The finished videos of each variant's first seed.
    var finished: [RunVideo] {
        report.runVideos.filter { $0.status == .finished && $0.seed == report.seed(of: $0.variantIndex) }
    }

    /// The first samples of every category, as the first variant made them.
    private func bySample() -> [RunVideo] {
        let videos = finished.filter { $0.variantIndex == 0 }
        let videosByCategory = Dictionary(grouping: videos) { report.key($0).category }
        let limitPerCategory = max(
            1, min(ShownFrames.categoryLimit, ShownFrames.rowLimit / max(1, videosByCategory.count)))
        var countsByCategory: [String: Int] = [:]
        return Array(
            videos.filter { video in
                let category = report.key(video).category
                countsByCategory[category, default: 0] += 1
                return countsByCategory[category, default: 0] <= limitPerCategory
            }.prefix(ShownFrames.rowLimit))
    }

    /// A few samples, each as every variant made it.
    private func byVariant() -> [RunVideo] {
        let count = report.plan.variants.count
        guard count > 1 else { return [] }
        // Models that stop early share only the first samples of their order.
        let shared = report.plan.hashed.stopping.map { $0.order.prefix($0.sampleCounts[0]) }
        let names = report.samples.filter { shared?.contains($0.id) ?? true }.uniqued(by: \.category)
            .prefix(max(1, ShownFrames.rowLimit / count)).map(\.id)
        return names.flatMap { name in finished.filter { $0.sample == name } }
    }

    /// Makes a sheet with one row for each video. `name` begins the file name, and `naming` returns the label of a row.
    private func sheet(
        _ name: String, title: String, videos: [RunVideo], naming: (RunVideo) -> String
    ) throws -> ReportContent.Picture {
        let lengths = Set(videos.compactMap { report.scoredFile(of: $0)?.frames })
        let titles = Self.titles(lengths)
        let withInput = videos.contains { input($0) != nil }
        let path = try draw(name, videos, naming) {
            ContactSheet(
                rows: videos.compactMap { row($0, label: naming($0), withInput: withInput) },
                columnTitles: (withInput ? ["input"] : []) + titles)
        }
        let columns = (withInput ? "the input image, then " : "") + titles.joined(separator: ", ")
        return ReportContent.Picture(path: path, title: title, caption: "Columns: \(columns).")
    }

    /// Draws a sheet unless its file exists, and returns its path below the folder.
    private func draw(
        _ name: String, _ videos: [RunVideo], _ naming: (RunVideo) -> String, _ sheet: () -> ContactSheet
    ) throws -> String {
        let rows = videos.map { runVideo in
            "\(naming(runVideo)) \(video(runVideo)?.id ?? "") \(input(runVideo)?.name ?? "")"
        }
        let path =
            "assets/\(name)-\(PictureSource.digest(["\(Self.style) \(commonWeights ?? "")"] + rows)).png"
        try source.provide(path) { file in
            var labelled = sheet()
            labelled.remark = commonWeights ?? ""
            try PNGWriter.write(labelled.render(), to: file)
        }
        return path
    }

    /// Reads some frames of a video. Returns nil if its file cannot be read any more.
    private func frames(of runVideo: RunVideo?, at numbers: (_ length: Int) -> [Int]) -> [RGBImage]? {
        guard let video = runVideo.flatMap(video) else { return nil }
        return try? video.frames(at: numbers(video.file.frames))
    }

    private func row(_ video: RunVideo, label: String, withInput: Bool) -> ContactSheet.Row? {
        guard var images = frames(of: video, at: ShownFrames.indices) else { return nil }
        if withInput { images.insert((try? input(video)?.image()) ?? Self.blank, at: 0) }
        return ContactSheet.Row(label: label, images: images)
    }

    private static func titles(_ lengths: Set<Int>) -> [String] {
        guard lengths.count == 1, let frames = lengths.first else {
            return ["first frame", "one third", "two thirds", "last frame"]
        }
        return ShownFrames.indices(frames).map { "frame \($0)" }
    }
}

/// Draws the sheet for a sweep over FrameInit's noise steps τ and stop frequency D₀.
extension ContactSheets {
    /// The number of samples that get a grid sheet.
    private static let gridSamples = 2

    private func level(of name: String, _ variant: Variant) -> String? {
        variant.factorSettings.first { $0.name == name }?.level
    }

    /// The positions of the variants that fill a grid of τ and D₀, and of the one without FrameInit. Further factors stay at their
    /// first levels.
    private var variantsOfGrid: Set<Int> {
        let variants = report.plan.variants
        let axes = [VariantSetting.noiseStep, VariantSetting.stopFrequency]
        guard
            let first = variants.first(where: { variant in axes.allSatisfy { level(of: $0, variant) != nil } }
            )
        else {
            return []
        }
        func otherFactors(_ variant: Variant) -> [String] {
            let shown = axes + [Ablation.Component.frameInit.rawValue]
            return variant.factorSettings.filter { !shown.contains($0.name) }.map { "\($0.name)=\($0.value)" }
        }
        return Set(
            variants.indices.filter {
                variants[$0].model == first.model && otherFactors(variants[$0]) == otherFactors(first)
            })
    }

    private var samplesOfGrid: [String] {
        guard variantsOfGrid.count > 1 else { return [] }
        return report.samples.uniqued(by: \.category).prefix(Self.gridSamples).map(\.id)
    }

    /// Draws the grid of one sample. It has a row for every number of noise steps and a column for every stop frequency, with
    /// the middle and the last frame in each cell.
    private func gridSheet(_ sample: String, number: Int) throws -> ReportContent.Picture? {
        let variants = variantsOfGrid
        let videos = finished.filter { $0.sample == sample && variants.contains($0.variantIndex) }.filter(
            canBeShown)
        guard let first = videos.first, let length = report.scoredFile(of: first)?.frames else { return nil }
        func level(of name: String, _ video: RunVideo) -> String? {
            self.level(of: name, report.plan.variants[video.variantIndex])
        }
        let steps = videos.map { level(of: VariantSetting.noiseStep, $0) }.uniqued()
        let stops = videos.compactMap { level(of: VariantSetting.stopFrequency, $0) }.uniqued()
        // The variant's position is not printed. It only tells the videos apart in the file name's hash.
        let path = try draw("grid\(number)", videos, { "\($0.variantIndex)" }) {
            var rows: [ContactSheet.Row] = []
            if let input = try? input(first)?.image() {
                rows.append(.init(label: "\(sample): input image", images: [input]))
            }
            rows += steps.map { step -> ContactSheet.Row in
                // The variant without FrameInit has neither setting, so its row has a single cell.
                let columns = step == nil ? [nil] : stops.map(Optional.some)
                let images = columns.flatMap { stop in
                    let video = videos.first {
                        level(of: VariantSetting.noiseStep, $0) == step
                            && level(of: VariantSetting.stopFrequency, $0) == stop
                    }
                    return frames(of: video, at: Self.gridFrames) ?? [Self.blank, Self.blank]
                }
                return ContactSheet.Row(
                    label: named(step.map { "τ = \($0)" } ?? "no FrameInit", first), images: images)
            }
            // Each cell has two frames, and only the first gets a title.
            return ContactSheet(
                rows: rows, columnTitles: stops.flatMap { ["D₀ = \($0)", ""] })
        }
        let numbers = Self.gridFrames(length).map { "\($0)" }.joined(separator: " and ")
        let weights = report.plan.variants[first.variantIndex].weightsLabel.map { "; \($0)" } ?? ""
        return ReportContent.Picture(
            path: path, title: "FrameInit grid of \(sample)",
            caption:
                "Rows: τ, steps of noise; columns: D₀, stop frequency; frames \(numbers) of each\(weights).")
    }

    /// Returns the numbers of the middle and the last frame.
    private static func gridFrames(_ frames: Int) -> [Int] { [max(0, frames / 2 - 1), frames - 1] }

    /// Stands for an image that is not there.
    private static let blank = RGBImage(width: 1, height: 1, pixels: [255, 255, 255])
}

extension Variant {
    fileprivate var labelOfNamedWeights: String? { namedWeights == nil ? nil : weightsLabel }
}
