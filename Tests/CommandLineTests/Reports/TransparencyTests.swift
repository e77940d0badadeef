import Foundation
import TestSupport
import Testing

/// Networks see the colours that are stored behind transparent pixels, which people do not.
@Suite("Transparent input images", .slow) struct TransparencyTests {
    /// 16×16 pixels, the left half transparent.
    private static let picture = """
        iVBORw0KGgoAAAANSUhEUgAAABAAAAAQCAYAAAAf8/9hAAABOElEQVR42hXM0bQEIBRA0UEYhBBCCCGEEEK4CIMQQgghhBBCBu/t1ln793w+n/h8\
        SWQKlUZHfz8Gk8XmcPl8vgYkMoVKoxNfAwaTxeZwv2+QDEhkCpVGJ5IBg8lic7jpDbIBiUyh0uhENmAwWWwON79BMSCRKVQanSgGDCaLzeGWN6gGJDKF\
        SqMT1YDBZLE53PoGzYBEplBpdKIZMJgsNofb3qAbkMgUKo1OdAMGk8XmcPsbhAGJTKHS6EQYMJgsNocbb/AzIJEpVBqd+BkwmCw2h/t7g2FAIlOoNDox\
        DBhMFpvDHW8wDUhkCpVGJ6YBg8lic7jzDZYBiUyh0ujEMmAwWWwOd73BNiCRKVQandgGDCaLzeHuNzgGJDKFSqMTx4DBZLE53PMG14BEplBpdOIaMJgs\
        NofLPwn175CBBJ28AAAAAElFTkSuQmCC
        """

    private let workspace: Workspace

    init() throws {
        workspace = try Workspace()
        try FileManager.default.createDirectory(
            atPath: workspace.path("images"), withIntermediateDirectories: true)
        let bytes = try #require(Data(base64Encoded: Self.picture))
        try bytes.write(to: URL(fileURLWithPath: workspace.path("images/clip.png")))
    }

    @Test("Scores with such an image come with a note, others do not", .withReports)
    func score() throws {
        let clip = try workspace.clip("clip.mp4")
        func notes(_ metric: String) throws -> String {
            let result = try Tool.run([
                "score", clip, "--images", workspace.path("images"), "--weights", "demo", "--metrics", metric,
                "--out", workspace.path(metric),
            ])
            #expect(result.status == 0, "\(result.errors)")
            return result.output
        }
        #expect(try notes("isim_first").contains("input image clip.png: transparency was ignored"))
        #expect(try !notes("temporal_flickering").contains("transparen"))
    }

    @Test("Videos that are generated from such an image come with the note", .withReports)
    func run() throws {
        let result = try Tool.run([
            "sweep", workspace.path("images"), "--weights", "demo", "--steps", "1", "--frames", "2",
            "--metrics", "temporal_flickering", "--out", workspace.path("out"),
        ])
        #expect(result.status == 0, "\(result.errors)")
        #expect(result.errors.contains("input image clip.png: transparency was ignored"))
    }
}
