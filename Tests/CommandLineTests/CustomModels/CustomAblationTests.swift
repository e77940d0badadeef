import Foundation
import TestSupport
import Testing

@Suite("Ablations of custom models", .slow)
struct CustomAblationTests {
    private let script: ScriptProject

    init() throws { script = try ScriptProject(samples: 1) }

    @Test(.withReports) func onePlanHasRivalsAndAnAblation() throws {
        try script.writeModel(
            fields: "restart=['ckpt'], components={'Memory': 'memory', 'Refiner': 'refiner'}",
            options: #""memory": {"default": True}, "refiner": {"default": True}"#)
        try script.project.write(Project.generator, to: "rival.py")
        try script.project.write(
            "{test_sets: [A], models: [{model: rival.py, name: Rival, options: {ckpt: a.ckpt}}, model.py], ablations: [full, Memory], metrics: [flicker], "
                + "paper: {folder: results, page: page.md, tables: [main]}}",
            to: "paper.yaml")
        try script.run("sweep paper.yaml --out out")
        #expect(
            Set<String>(try script.column("SELECT variant FROM variants")) == [
                "Rival", "Model", "Model w/o Memory",
            ])

        #expect(try script.project.text("results/page.md").contains("](page-assets/"))

        // The full model of a sweep has its components, too.
        try script.run("sweep A --model model.py --metrics flicker --out alone")
        try script.run("ablate A --model model.py --metrics flicker --out ablated")
        for folders in [["alone", "ablated"], ["ablated", "alone"]] {
            let table = try script.project.run(
                ["report"] + folders + ["--table", "main", "--style", "plain"]
            ).output
            #expect(table.contains("Memory") && table.contains(#/✓ +\| +✓/#), "\(table)")
        }
    }

    @Test func renamedSamplesAreNamedOnce() throws {
        try script.sweep()
        for ending in ["png", "txt"] {
            try FileManager.default.moveItem(
                atPath: script.project.path("A/0.\(ending)"), toPath: script.project.path("A/moved.\(ending)")
            )
        }
        #expect(try script.sweep().messages.contains("now moved"))
        #expect(try !script.sweep().messages.contains("now moved"))
    }

    @Test func aModelWithTheThreeFlagsGetsThePapersRows() throws {
        let refused = try script.run("ablate A --generator model.py --metrics flicker --out out", status: 64)
        #expect(refused.messages.contains("components="))

        try script.writeModel(
            "print(*sorted(k for k, v in request['options'].items() if v is True), file=open('flags.txt', 'a'), end=';')",
            options: """
                "no_frameinit": {"type": "flag"}, "no-temporal-conditioning": {"type": "flag", "default": False}, \
                "flat": {"type": "flag", "aliases": ["no-spatial-conditioning"]}
                """)
        try script.plan("ablations: paper")
        try script.sweep()
        #expect(
            Set(try script.project.text("flags.txt").components(separatedBy: ";")) == [
                "", "no_frameinit", "no-temporal-conditioning no_frameinit",
                "flat no-temporal-conditioning no_frameinit",
            ])
        let rows: [String] = try script.column(
            "SELECT variant || ' ' || frameinit || tcond || scond FROM variants")
        #expect(
            Set(rows) == [
                "Model 111", "Model w/o FrameInit 011", "Model w/o FrameInit & T.Cond. 001",
                "Model w/o FrameInit, T.Cond. & S.Cond. 000",
            ])
        #expect(
            try script.run(
                "sweep A --generator model.py --vary no-frameinit=true,false --metrics flicker --out out"
            ).calls == 0)

        let paper = try script.project.run(
            ["sweep", "paper", "--generator", "model.py", "--print-plan"], status: 0
        ).output
        #expect(paper.contains("table-3"))
        #expect(!paper.contains("table-5"))
        try script.run("sweep paper --generator model.py --table 5", status: 64)
    }

    @Test func theAuthorsCodeNamesWhatIsMissing() throws {
        let command = "ablate demo --generator consisti2v_pytorch --dry-run"
        #expect(try script.run(command, status: 64).messages.contains("checkout=FOLDER"))

        try script.project.write("", to: "fork/consisti2v/pipelines/pipeline_conditional_animation.py")
        try script.project.write("- diffusers==0.0.1", to: "fork/environment.yaml")
        let messages = try script.run(command + " --generator-option checkout=fork", status: 64).messages
        #expect(messages.contains("pip install torch torchvision diffusers==0.0.1 transformers==4.25.1"))
    }
}
