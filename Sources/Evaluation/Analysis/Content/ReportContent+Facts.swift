import Statistics

/// The parts of a report's content that describe the run: its test set, files, costs, failures and provenance.
extension ReportContent {
    /// The test set that was run or scored.
    public struct TestSet: Sendable, Codable, Equatable {
        public var id: String
        public var version: String
        public var title: String
        /// Every category with the number of samples it holds in this run, in the test set's order.
        public var categories: [Category]
        /// How videos are made and compared, in words: (`frames`, `16`), (`size`, `64×64`), …
        public var protocolSettings: [Setting]
        /// A few sentences that describe the test set to the reader.
        public var reading: String?
        /// A note on why the results of an ablation may differ from the paper's.
        public var ablationNote: String?
        /// SHA-256 over the names and categories of the samples; nil where nobody knows them.
        public var samplesHash: String?
        /// The name from its plan or folder, such as `outdoor`. In contrast, `id` is `folder` for every custom test set.
        package var name: String?

        /// The value of the column `suite` in the SQL views, or nil if that is the id.
        package var nameInPlan: String?

        private enum CodingKeys: String, CodingKey {
            case id, version, title, categories, protocolSettings, reading, ablationNote, samplesHash, name
        }

        /// The value of the column `test_set` in exported rows.
        package var exportedName: String { name ?? id }

        package init(
            id: String, version: String, title: String, categories: [Category],
            protocolSettings: [Setting] = [], reading: String? = nil, ablationNote: String? = nil,
            samplesHash: String? = nil
        ) {
            self.id = id
            self.version = version
            self.title = title
            self.categories = categories
            self.protocolSettings = protocolSettings
            self.reading = reading
            self.ablationNote = ablationNote
            self.samplesHash = samplesHash
        }

        /// N: samples over all categories.
        public var samples: Int { categories.reduce(0) { $0 + $1.samples } }

        /// Returns the number of videos that a variant has if nothing failed.
        package func videos(of variant: Variant) -> Int { samples * max(1, variant.seeds.count) }
    }

    /// A category and the number of samples in it.
    public struct Category: Sendable, Codable, Equatable {
        public var name: String
        public var samples: Int

        package init(name: String, samples: Int) {
            self.name = name
            self.samples = samples
        }
    }

    /// A named setting, printed unchanged.
    public struct Setting: Sendable, Codable, Equatable {
        public var name: String
        public var value: String

        /// The form of generated videos. `report.json` has these names, so they stay.
        package enum Form: String { case frames, size, rate = "frames per second" }

        /// The name of the setting that says which frames of a dataset's videos are the reference.
        package static let referenceClips = "reference clips"

        package init(_ form: Form, _ value: String) { self.init(form.rawValue, value) }

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// Numbers of files found, used and left out, for the scored or the reference videos.
    public struct Files: Sendable, Codable, Hashable {
        /// Files that are left out for one reason.
        public struct LeftOut: Sendable, Codable, Hashable {
            public var reason: String
            public var count: Int
            /// Folders (ending in `/`) or names, the first few.
            public var places: [String]

            package init(reason: String, count: Int, places: [String]) {
                self.reason = reason
                self.count = count
                self.places = places
            }
        }

        /// `scored videos`, `reference videos` or `samples`.
        public var subject: String
        /// Whether these are the reference videos of the distribution metrics.
        public var isReference: Bool
        /// The counts below, as one line of text.
        public var summary: String
        public var seen: Int
        public var used: Int
        public var leftOut: [LeftOut]
        /// Notes on what was assumed about the files, and on anything else that a reader must know about them.
        public var notes: [String]

        package init(
            subject: String, isReference: Bool = false, summary: String, seen: Int, used: Int,
            leftOut: [LeftOut], notes: [String]
        ) {
            self.isReference = isReference
            self.subject = subject
            self.summary = summary
            self.seen = seen
            self.used = used
            self.leftOut = leftOut
            self.notes = notes
        }
    }

    /// The generation cost of one variant's videos.
    public struct Cost: Sendable, Codable, Equatable {
        /// Id of the variant.
        package var variantID: String
        /// Number of timed videos.
        public var videos: Int
        /// Median seconds that the model takes for a video, without warm-up, loading, waiting and writing the file.
        public var secondsPerVideo: Double?
        /// Peak memory of the process during generation, in bytes.
        public var peakMemory: Int64?
        /// Floating-point operations of one U-Net forward, all matrix products (two per multiply-add).
        public var flopsPerForward: Double?
        /// The same, as counted by the profiler of the generator's paper.
        public var profiledFlopsPerForward: Double?
        /// The time of each stage of generation, in chronological order.
        public var stages: [Timing]

        private enum CodingKeys: String, CodingKey {
            case variantID = "variant", videos, secondsPerVideo, peakMemory, flopsPerForward,
                profiledFlopsPerForward, stages
        }

        package init(
            variantID: String, videos: Int, secondsPerVideo: Double? = nil, peakMemory: Int64? = nil,
            flopsPerForward: Double? = nil, profiledFlopsPerForward: Double? = nil, stages: [Timing] = []
        ) {
            self.variantID = variantID
            self.videos = videos
            self.secondsPerVideo = secondsPerVideo
            self.peakMemory = peakMemory
            self.flopsPerForward = flopsPerForward
            self.profiledFlopsPerForward = profiledFlopsPerForward
            self.stages = stages
        }
    }

    /// An image file beside the report, such as a contact sheet.
    public struct Picture: Sendable, Codable, Equatable {
        /// Relative to the folder of `report.md`.
        public var path: String
        public var title: String
        /// A description of the picture's columns and rows.
        public var caption: String

        package init(path: String, title: String, caption: String) {
            self.path = path
            self.title = title
            self.caption = caption
        }
    }

    /// A video that could not be generated or read.
    public struct Failure: Sendable, Codable, Hashable {
        public var video: VideoKey
        /// The failed stage: `generate`, `decode`, or a metric id.
        public var stage: String
        /// A message that says what happened and what to do.
        public var reason: String {
            get { cause.description }
            set { cause = .other(newValue) }
        }
        package var cause: Reason

        private enum CodingKeys: String, CodingKey { case video, stage, cause = "reason" }

        package init(video: VideoKey, stage: String, reason: String) {
            self.init(video: video, stage: stage, cause: .other(reason))
        }

        package init(video: VideoKey, stage: String, cause: Reason) {
            self.video = video
            self.stage = stage
            self.cause = cause
        }
    }

    /// Values along one video. A run lists some of the per-frame values behind its drift curves here. A report without videos,
    /// such as one that a program has put together, draws the mean over the curves of each variant.
    public struct Curve: Sendable, Codable, Equatable {
        public var video: VideoKey
        /// Curves with the same id share a chart, such as `isim`.
        public var id: String
        public var title: String
        /// Title of the vertical axis.
        public var axisTitle: String
        /// Frame number of the first value, counted from 1. Charts and all other results count from 0.
        public var firstFrame: Int
        /// One unscaled value per frame.
        public var values: [Double]
        /// The origin of the weights behind it; nil if there are none.
        public var weights: Records.Provenance?

        package init(
            video: VideoKey, id: String, title: String, axisTitle: String = "Cosine similarity",
            firstFrame: Int = 1, values: [Double],
            weights: Records.Provenance? = nil
        ) {
            self.video = video
            self.id = id
            self.title = title
            self.axisTitle = axisTitle
            self.firstFrame = firstFrame
            self.values = values
            self.weights = weights
        }
    }

    /// One run of a joined report.
    public struct Source: Sendable, Codable, Equatable {
        /// The run as commands name it: `runs/demo:1`.
        public var run: String
        /// Title of the variant in that run.
        public var title: String
        /// Id of the variant in this report.
        package var variantID: String
        /// Ids of the metrics whose values all come from that run.
        public var metrics: [String]
        /// The run's own names of samples that are renamed in this report, by the names here.
        public var samples: [String: String]?
        /// The name of the run in pages and messages; see `Provenance.experiment`.
        package var experiment: String?

        package var shownName: String { experiment ?? run }

        private enum CodingKeys: String, CodingKey {
            case run, experiment, title, variantID = "variant", metrics, samples
        }
    }

    /// Everything needed to reproduce the numbers.
    public struct Provenance: Sendable, Codable, Equatable {
        public var weights: [Weights]
        /// Known departures from the published protocol, one sentence each.
        public var deviations: [String]
        /// Version of the program and, where known, its revision.
        public var codeVersion: String
        /// Processor, cores, memory, operating system.
        public var machine: String
        public var seeds: [UInt64]
        /// When the run ended, ISO 8601 in UTC.
        public var date: String
        /// The command line that makes this report again.
        public var command: String
        /// Id of the run in the store.
        public var run: String?
        /// The run as commands name it, seen from where the command was given: `runs/demo:1`.
        public var reference: String?
        /// The same as pages and messages name it: `runs/demo@2`, or `runs/plan/outdoor@2` for one of several test sets.
        package var experiment: String?
        /// Known answers of the networks with official weights; nil if there are none.
        package var weightChecks: [WeightCheck]?
        /// The comparisons of devices with the CPU, or nil if no network ran on a device.
        package var deviceChecks: [DeviceComparison]?
        /// Tells the run from one with the same number in another database; nil in reports of earlier versions.
        package var planHash: String?
        /// The status of the test set, or nil for a run that is not part of its folder's last experiment.
        package var testSetStatus: TestSetStatus?
        /// The number of test sets in its sweep, which share one error rate; nil for one.
        package var testSetCount: Int?

        private enum CodingKeys: String, CodingKey {
            case weights, deviations, codeVersion, machine, seeds, date, command, run, reference, experiment,
                weightChecks, deviceChecks, planHash, testSetStatus = "suiteStatus", testSetCount =
                "suiteCount"
        }

        /// The name of the run on pages, or nil in a report of several runs.
        package var shownName: String? { reference == nil ? nil : experiment ?? reference }

        package init(
            weights: [Weights], deviations: [String] = [], codeVersion: String, machine: String,
            seeds: [UInt64], date: String, command: String, run: String? = nil,
            reference: String? = nil
        ) {
            self.weights = weights
            self.deviations = deviations
            self.codeVersion = codeVersion
            self.machine = machine
            self.seeds = seeds
            self.date = date
            self.command = command
            self.run = run
            self.reference = reference
        }
    }

    /// The weights of one network.
    public struct Weights: Sendable, Codable, Hashable {
        /// The model or network that the weights belong to, such as `consisti2v` or `clip_vit_b32`.
        public var component: String
        public var weightClass: Records.Provenance
        /// File, repository or salt.
        public var name: String
        public var sha256: String

        package init(component: String, weightClass: Records.Provenance, name: String, sha256: String) {
            self.component = component
            self.weightClass = weightClass
            self.name = name
            self.sha256 = sha256
        }
    }
}
