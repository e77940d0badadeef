import Analysis
import Testing

@Suite("Paths in exports") struct ShortPathsTests {
    private func shortened(_ command: String) -> String {
        ShortPaths(projects: ["/scratch/me/project"], commands: [command]).commands(command)
    }

    @Test(arguments: [
        ("score /scratch/me/project/x/test y/test", "score x/test y/test"),
        ("score /scratch/x/test /scratch/y/test/", "score x/test y/test/"),
        ("score test /scratch/x/test", "score test x/test"),
        ("score /scratch/me/project-2/a /scratch/me/project", "score a ."),
        (
            "sweep a --vary ckpt=/ckpt/a/model.pt,/ckpt/b/model.pt",
            "sweep a --vary ckpt=a/model.pt,b/model.pt"
        ),
        ("score '/scratch/my data/a b' --reference=/scratch/real", "score 'a b' --reference=real"),
        ("score '/scratch/out/{model}/{sample}.mp4'", "score 'out/{model}/{sample}.mp4'"),
        ("compare /scratch/a/results@2 /scratch/b/results@2", "compare a/results@2 b/results@2"),
    ])
    func aCommandStillTellsItsInputsApart(command: String, expected: String) {
        #expect(shortened(command) == expected)
    }

    @Test(arguments: [
        "sweep a --negative-prompt 'blur /noise'", "sweep a --negative-prompt /scratch/grain",
        "sweep a --vary negative-prompt=a,/usr/b", "score 'B (8 /16)=videos'",
        "score a --server https://example.org/v1/a",
    ])
    func namesAndPromptsStay(command: String) {
        #expect(shortened(command) == command)
    }

    @Test func inputsOutsideTheProjectKeepTheirFolders() {
        var paths = ShortPaths(projects: ["/scratch/me/project"], commands: ["sweep plan.yaml"])
        paths.keep(relativeName: "../clips", of: "/scratch/me/clips")
        let files = [
            "/scratch/me/clips/boats/0.mp4", "/data/sets/real/boats/0.mp4", "/data/sets/real/cars/0.mp4",
        ]
        paths.tellApart(files)
        #expect(files.map(paths.path) == ["../clips/boats/0.mp4", "boats/0.mp4", "cars/0.mp4"])
    }

    @Test func namesAndPromptsStayInAPlan() {
        let paths = ShortPaths(
            projects: ["/scratch/project"], commands: ["sweep plan.yaml"],
            values: ["/ours/v1", "/ours/v1/model.pt"],
            usersTexts: ["/ours/v1", "text \"/media/logo\" /etc/a.png"])
        let texts = #"name: /ours/v1, negative_prompt: "text \"/media/logo\" /etc/a.png""#
        #expect(paths.message(texts + ", ckpt: /ours/v1/model.pt") == texts + ", ckpt: v1/model.pt")
    }

    @Test func aPathMayEndAMapping() {
        let paths = ShortPaths(projects: [], commands: [], values: ["/data/a/model.pt", "/data/b/model.pt"])
        #expect(paths.message("{ckpt: /data/a/model.pt}") == "{ckpt: a/model.pt}")
    }

    @Test func aMessageKeepsTheNamesOfItsFiles() {
        let paths = ShortPaths(projects: ["/scratch/project"], commands: ["score /data/x/test /data/y/test"])
        #expect(paths.message("/data/y/test/a.mp4: no frames") == "y/test/a.mp4: no frames")
        #expect(paths.message("File \"/scratch/project/model.py\", line 3") == "File \"model.py\", line 3")
        #expect(paths.message("Looked for /home/me/.cache/raft.pth.") == "Looked for raft.pth.")
        #expect(paths.message("B (8 /16) and/or 1/2") == "B (8 /16) and/or 1/2")
    }
}
