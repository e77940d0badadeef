import Analysis
import Media
import Store

/// Draws the worst frame of each worst case, with the frame before it or the input image, and their difference.
struct WorstCasePictures {
    /// What a frame is shown with.
    private enum Companion {
        case frame(Int)
        case input(ShownInput)
    }

    private struct Strip {
        var video: ShownVideo
        var companion: Companion
        var frame: Int

        var name: String {
            let other =
                switch companion {
                case .frame(let number): "\(number)"
                case .input(let input): input.name
                }
            return
                "assets/worst-\(PictureSource.digest(["\(video.file.sha256) \(video.crop?.description ?? "") \(other) \(frame)"])).png"
        }

        func render() throws -> RGBImage {
            switch companion {
            case .frame(let number):
                let images = try video.frames(at: [number, frame])
                return FrameStrip(earlier: images[0], later: images[1]).render(titles: [
                    "frame \(number)", "frame \(frame)",
                ])
            case .input(let input):
                let strip = try FrameStrip(earlier: input.image(), later: video.frames(at: [frame])[0])
                return strip.render(titles: ["input image", "frame \(frame)"])
            }
        }
    }

    let source: PictureSource

    /// Returns the pictures' paths below the folder. A video whose file is gone or has changed gets none.
    ///
    /// - Parameter note: is told why a picture could not be drawn.
    /// - Throws: `RunnerError.unwritable`, `MediaError.unwritable`.
    func write(_ cases: [WorstCase], note: (Note) -> Void) throws -> [ReportContent.VideoKey: String] {
        let strips = cases.compactMap { worst -> Strip? in
            guard let frame = worst.frame, let video = source.video(worst.video),
                let companion = worst.earlierFrame.map(Companion.frame)
                    ?? source.input(of: video).map(Companion.input)
            else { return nil }
            return Strip(video: video, companion: companion, frame: frame)
        }
        let errors = try PictureSource.drawAll(strips.uniqued(by: \.name)) { strip in
            try source.provide(strip.name) { path in
                if strip.video.isUnchanged { try PNGWriter.write(strip.render(), to: path) }
            }
        }
        for error in errors { note(.warning("the report lacks the picture of a worst frame: \(error)")) }

        var paths: [ReportContent.VideoKey: String] = [:]
        for strip in strips where source.find(strip.name) != nil { paths[strip.video.key] = strip.name }
        return paths
    }
}
