import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Tensor

/// Checks that generated videos start from the input images of their samples in a test set.
///
/// A video gets a `Finding` in three cases. It starts from the image of another sample, which suggests wrong file names. It
/// starts from another frame of its sample's source video, such as frame 0 instead of frame 37. Or its first frame resembles its
/// image under no crop at all.
///
/// `TableCheck` compares the frames with all input images, and calls an image that fits much better than the assigned one a
/// *rival*. `explain` then decides which of the three cases applies.
package struct InputImageCheck {
    package struct Finding: Sendable {
        package enum Start: Sendable, Hashable, Codable {
            case otherSample(String)
            /// The video starts from another frame of its source video. Frames are counted from 0.
            case otherFrame(Int, expected: Int)
            case unknownImage
            /// A file could not be read.
            case unchecked(String)
        }

        package var row: VideoTable.Row
        package var start: Start

        package var reason: String {
            switch start {
            case .otherSample(let id): "starts from the input image of “\(id)”, not of “\(row.sample.id)”"
            case .otherFrame(let found, let expected):
                "starts from frame \(found) of the source video, but the input image is frame \(expected)"
            case .unknownImage: "its first frame does not resemble the input image of “\(row.sample.id)”"
            case .unchecked(let reason): "could not be compared with its input image: \(reason)"
            }
        }
    }

    package private(set) var check: TableCheck
    /// The findings for each model, in the order of its videos.
    package private(set) var findings: [String: [Finding]] = [:]

    /// - Parameter rows: the videos. Of their samples, only the ids are needed.
    /// - Parameter isByOrder: whether the user has asked to match by position. If the frames show the test set's own order
    ///   instead of the sorted one, the table follows it.
    package init(
        _ rows: [VideoTable.Row], of testSet: any TestSet, reader: TableCheck.Reader = .init(),
        isByOrder: Bool = false
    ) throws {
        let hash = try testSet.hash
        let candidates = testSet.samples.map { sample in
            let source = FirstFrames.Source(path: sample.image ?? sample.id, content: "\(hash) \(sample.id)")
            {
                try testSet.firstFrame(of: sample)
            }
            return TableCheck.Candidate(sample: sample.asStatedInputs, source: source)
        }
        let positions = Dictionary(zip(testSet.samples.map(\.id), testSet.samples.indices)) { first, _ in
            first
        }
        check = TableCheck(VideoTable(rows), reader: reader)
        check.evidence = "the input images"
        check.hasTestSet = true

        var reordered: [VideoTable.Row]?
        for modelRows in check.table.models {
            let verdict = try compare(
                modelRows, assignments: modelRows.map { positions[rows[$0].sample.id] }, candidates, testSet)
            for index in verdict.doubted {
                check.move(index, to: verdict.owners[index].map { candidates[$0].sample })
            }
            let owners = SampleMatching.order(of: modelRows.map { rows[$0].video }).map {
                verdict.owners[modelRows[$0]] ?? -1
            }
            // With `--match order`, videos were paired with the samples sorted by name. If the frames show that they follow the
            // test set's own order instead, adopt that order and check again.
            guard isByOrder, !verdict.doubted.isEmpty, modelRows.allSatisfy({ rows[$0].hasSample }),
                owners.uniqued() == Array(candidates.indices), owners == owners.sorted()
            else { continue }
            reordered = reordered ?? rows
            for index in modelRows { reordered?[index].sample.id = check.corrected.rows[index].sample.id }
        }
        if let reordered {
            self = try InputImageCheck(reordered, of: testSet, reader: reader)
            return
        }

        for (index, row) in check.table.rows.enumerated() {
            guard var sample = positions[row.sample.id].map({ candidates[$0].sample }) else { continue }
            sample.video = row.video
            sample.framesPerSecond = row.found.framesPerSecond
            sample.row.origins[.sample] = row.origin(.sample)
            check.table.rows[index].sample = sample
            if check.corrected.rows[index].sample.id == sample.id, row.origin(.sample) != .guessed {
                check.corrected.rows[index].sample = sample
            }
        }
    }

    /// Stops the command if the videos cannot be matched with the samples reliably.
    ///
    /// - Parameter use: says what to do with the corrected table at a path.
    /// - Parameter needsPartners: whether a metric may read the prompts, images or references of the videos.
    /// - Returns: how to correct the guesses, and to add the videos that only their frames match.
    /// - Throws: `TestSetError` if the first frames contradict a guess from the names, or if the names match no sample.
    package func require(
        _ match: VideoMatch, needsPartners: Bool = true, saving save: (VideoTable) throws -> String?,
        use: (String) -> String
    ) throws -> String? {
        let advice = try check.advice(saving: save, use: use)
        let mayStop = match.failure != nil || needsPartners && !check.areSamplesSettled
        if let advice, check.hasWrongGuesses, mayStop { throw TestSetError.unmatched(advice) }
        if let failure = match.failure { throw failure }
        return advice
    }

    private mutating func compare(
        _ modelRows: [Int], assignments: [Int?], _ candidates: [TableCheck.Candidate], _ testSet: any TestSet
    )
        throws -> TableCheck.Verdict
    {
        let rows = modelRows.map { check.table.rows[$0] }
        let videos = check.videos(modelRows)
        let frames = check.frames
        let hasOffset = check.reader.offset(rows[0].model) != 0
        var found: [Finding.Start?] = []
        let verdict = try check.compare(modelRows, .sample, assignments: assignments, with: candidates) {
            starts in
            let details = rows.map(\.sample.id).joined(separator: "\n") + " \(hasOffset)"
            found = try frames.remembered(
                "wrong starts", about: videos + candidates.prefix(1).map(\.source), given: details
            ) { [starts] in
                Parallel.map(videos.count) { index -> Finding.Start? in
                    guard let assigned = assignments[index] else { return nil }
                    do {
                        return try Self.explain(
                            starts[index], of: videos[index], testSet.samples[assigned], in: testSet,
                            hasOffset: hasOffset)
                    } catch {
                        return .unchecked(error.readableDescription)
                    }
                }
            }
            // A video that starts elsewhere in its own source video still belongs to its sample.
            for index in starts.indices where starts[index].rivalDistance != nil {
                if case .otherSample? = found[index] { continue }
                starts[index] = FirstFrames.Start(distance: starts[index].distance)
            }
        }
        findings[rows[0].model] = zip(rows, found).compactMap { row, start in
            start.map { Finding(row: row, start: $0) }
        }
        return verdict
    }

    /// Returns what a video starts from, or nil if that may well be its own input image. Cost: decodes the source video if the
    /// first frame differs from the input.
    private static func explain(
        _ start: FirstFrames.Start, of video: FirstFrames.Source, _ sample: Sample, in testSet: any TestSet,
        hasOffset: Bool
    ) throws -> Finding.Start? {
        var distance = start.distance ?? .infinity
        guard distance > FirstFrames.sameImage else { return nil }
        let input = GreyImage(try testSet.firstFrame(of: sample))
        let frame = GreyImage(try video.crop(video.read()))
        let source = try distances(of: frame, fromSourceOf: sample, in: testSet)
        let nearest = source.min() ?? .infinity
        if let rival = start.rivalDistance, rival < 0.5 * nearest {
            return .otherSample(testSet.samples[start.fits[0]].id)
        }

        if hasOffset {
            distance = min(distance, nearest)
        } else if nearest < min(FirstFrames.similarImage, 0.5 * distance),
            let number = source.firstIndex(of: nearest),
            nearest < 0.8 * input.distanceOfAnyView(from: frame, refines: false)
        {
            return .otherFrame(number, expected: try testSet.start(inClipOf: sample))
        }
        guard distance > FirstFrames.unrelatedImage else { return nil }
        return input.distanceOfAnyView(from: frame, refines: true) > GreyImage.unrelatedView
            ? .unknownImage : nil
    }

    /// Returns the distance of `frame` from each frame of the sample's source video. It is empty for a sample without one.
    private static func distances(of frame: GreyImage, fromSourceOf sample: Sample, in testSet: any TestSet)
        throws -> [Float]
    {
        let pattern = frame.pattern
        func distance(_ image: RGBImage) -> Float {
            pattern.distance(toNearestOf: GreyImage(image).patterns(fittedTo: frame.aspectRatio))
        }
        guard let source = sample.video ?? sample.reference else {
            return try testSet.referenceFrames(of: sample)?.map(distance) ?? []
        }
        var distances: [Float] = []
        let reader = try testSet.decoder.video(at: source)
        while let image = try reader.next() { distances.append(distance(image)) }
        return distances
    }

    /// Returns a note if a model's first frames do not resemble its inputs. That is a weakness to measure, and its scores stay
    /// comparable.
    package func noteOnRedrawing(by model: String) -> String? {
        let redrawn = findings[model, default: []].filter { $0.start == .unknownImage }
        guard let first = redrawn.first else { return nil }
        let videos = check.table.rows.count { $0.model == model && $0.hasSample }
        return
            "in \(redrawn.count) of \(CountText.text(videos, "video")) of \(model), such as \(first.row.video.fileName), the first frame "
            + "does not resemble the input image; isim_first measures that"
    }

    /// Returns the model's videos that start from another sample or frame, or nil if there are none.
    package func wrongStarts(of model: String) -> WrongStarts? {
        let videos = check.table.rows.count { $0.model == model && $0.hasSample }
        let wrong = findings[model, default: []].filter {
            switch $0.start {
            case .otherSample, .otherFrame: true
            case .unknownImage, .unchecked: false
            }
        }
        guard let first = wrong.first else { return nil }
        let warning =
            "\(wrong.count) of \(CountText.text(videos, "video")) of \(model) "
            + "\(wrong.count == 1 ? "does not start from its input image" : "do not start from their input images") "
            + "(\(first.row.video.fileName): \(first.reason)). Generate from the "
            + "images that `i2vbench suite export` writes, and name each video after its image."
        return WrongStarts(samples: wrong.map(\.row.sample.id).uniqued(), warning: warning)
    }
}
