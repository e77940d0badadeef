import Analysis
import Media
import Planning
import Store
import StoredWork

// Tells which black bars were found in the videos of a run, and which ones `--crop auto` has removed.
extension StoredRun {
    /// Returns a video with the sample name that the plan knows, in case a report of several runs has renamed the sample.
    func asPlanned(_ video: RunVideo) -> RunVideo {
        var ownVideo = video
        ownVideo.sample = ownNames[video.sample] ?? video.sample
        return ownVideo
    }

    func frameSelection(of video: RunVideo) -> FrameSelection { plan.frameSelection(of: asPlanned(video)) }

    /// The file of a video, with the length and rate of the frames that were scored. Its size is that before `appliedCrop`.
    func scoredFile(of video: RunVideo) -> VideoFile? {
        guard var file = video.file, let reduction = frameSelection(of: video).reduction else {
            return video.file
        }
        file.frames = reduction.result.frames
        file.framesPerSecond = reduction.rate
        return file
    }

    /// Returns what was found in the frames of a video, or nil if they were never read, as for imported scores.
    func findings(of video: RunVideo) -> PictureFindings? {
        guard let file = video.file else { return nil }
        let content = FrameView(ofVideo: frameSelection(of: video)).content(file.sha256)
        return pictureFindings[content] ?? (inspectedFiles.contains(file.sha256) ? PictureFindings() : nil)
    }

    /// The part of a video's file that was scored, with the area that was found in place of `auto`.
    func appliedCrop(of video: RunVideo) -> FrameCrop? {
        let selection = frameSelection(of: video)
        let crop = selection.crop
        if let reduction = selection.reduction, let file = video.file {
            return .window(reduction.area(within: crop?.window(width: file.width, height: file.height)))
        }
        return crop == .auto ? findings(of: video)?.croppedTo.map(FrameCrop.window) : crop
    }

    /// Returns the percentage of a video's scored pixels that are bars, or nil if that is unknown or the video is blank.
    func percentOfBars(in video: RunVideo, amongPixels pixels: Int) -> Int? {
        guard let found = findings(of: video), found.blank == nil else { return nil }
        // A custom metric reads the whole file, with the bars that were removed for the others.
        if let picture = found.insideBars ?? found.croppedTo {
            return picture.percentOfBars(amongPixels: pixels)
        }
        // The bars of an input image are in all its videos, but a model's noise can hide them from the detector.
        let ofImage = inputs(of: video).values.image.flatMap { pictureFindings[$0]?.insideBars }
        return ofImage == nil ? 0 : nil
    }

    /// Returns the percentage of bars if it is worth a mention and the input image has none, and otherwise 0. The panels of a
    /// video are not bars.
    func percentOfOwnBars(in video: RunVideo) -> Int {
        guard let file = video.file, let found = findings(of: video), found.panel == nil, found.blank == nil,
            let picture = found.insideBars,
            inputs(of: video).values.image.flatMap({ pictureFindings[$0]?.insideBars }) == nil
        else { return 0 }
        let area = appliedCrop(of: video)?.window(width: file.width, height: file.height)
        let percent = picture.percentOfBars(
            amongPixels: (area?.width ?? file.width) * (area?.height ?? file.height))
        return percent >= FrameCrop.notableBars ? percent : 0
    }

    /// The videos from which `--crop auto` has removed bars; nil for none.
    var automaticCrops: [ReportContent.Crop]? {
        guard plan.hashed.frames?.removesBars == true else { return nil }
        let crops = runVideos.compactMap { video -> ReportContent.Crop? in
            guard let file = video.file, let area = findings(of: video)?.croppedTo else { return nil }
            return ReportContent.Crop(
                video: key(video), area: "\(area)", width: file.width, height: file.height)
        }
        return crops.isEmpty ? nil : crops
    }
}
