import Files
import Records
import Samples

extension TableCheck.Reader {
    /// nil unless a test set has a clip twice: as a video, and as an image of its first frame.
    package func warningAboutRepeatedClips(among samples: [Sample]) throws -> String? {
        let single = samples.filter {
            $0.reference == nil && $0.group == nil && ($0.image == nil) != ($0.video == nil)
        }
        guard single.contains(where: { $0.image != nil }), single.contains(where: { $0.video != nil }) else {
            return nil
        }

        let families = try FirstFrames().twins(
            among: single.compactMap { $0.image ?? $0.video }.map { source($0) })
        let rows = families.compactMap { family -> String? in
            guard let image = family.lazy.compactMap({ single[$0].image }).first,
                let video = family.lazy.compactMap({ single[$0].video }).first
            else { return nil }
            return "\(image),\(video),its prompt"
        }
        guard let example = rows.first else { return nil }
        return
            "\(CountText.text(rows.count, "clip counts", "clips count")) twice, as a video and as an image of its first frame, so chance can "
            + "look significant. Give both files the same name, or use a table with the header “image,video,prompt” and rows such as “\(example)”"
    }
}
