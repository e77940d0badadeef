import Media
import Store

/// The result of checking that the version or build of a system library has a feature, such as an H.264 encoder.
package struct LibraryCheck: Encodable {
    package var name: String
    /// Whether commands fail without it even with their default options and common inputs.
    package var isRequired: Bool
    /// The problem and its remedy, or nil if the library has the feature.
    package var problem: String?

    package var isFailure: Bool { isRequired && problem != nil }

    package static var all: [LibraryCheck] {
        let ffmpeg = "FFmpeg \(FFmpegLibrary.version)"
        return [
            LibraryCheck(
                name: "SQLite version", isRequired: true,
                problem: SQLiteLibrary.isRecentEnough
                    ? nil : "SQLite \(SQLiteLibrary.version) is too old. \(SQLiteLibrary.advice)."),
            LibraryCheck(
                name: "H.264 encoder", isRequired: true,
                problem: FFmpegLibrary.writesH264
                    ? nil : "\(ffmpeg) has no libx264 encoder. \(FFmpegLibrary.h264Advice)"),
            LibraryCheck(
                name: "AVIF images", isRequired: false,
                problem: FFmpegLibrary.readsAVIF
                    ? nil : "\(ffmpeg) cannot read AVIF. \(FFmpegLibrary.avifAdvice)"),
        ]
    }
}
