import Foundation
import Records
import Store
import Testing

@Suite struct EarlierCommandTests {
    private func present(
        _ line: String, testSet: String = "demo", imported: [String] = [], unlike: Bool = false
    )
        -> String?
    {
        let words = ["i2vbench"] + line.components(separatedBy: " ")
        let command = EarlierCommand(
            words, testSet: testSet, importedModels: imported, hasUnlikeModels: unlike)
        return command?.present?.arguments.joined(separator: " ")
    }

    @Test(arguments: [
        ("run demo --limit 2", "sweep demo --limit 2"),
        ("run --limit=2 -q --lossless demo --ablate", "sweep demo --limit 2 -q --lossless --rows paper"),
        ("run demo --baseline full --store a.sqlite", "sweep demo --baseline full"),
        ("run --align -1 --reference a b --json demo", "sweep demo --align=-1 --reference a b --json"),
        ("run ucf-101 list.json --steps 1", "sweep ucf-101 --steps 1 --data list.json"),
        ("ablate ucf-101 list.json", "ablate ucf-101 --data list.json"),
        (
            "grid --baseline demo --tau 700 --metrics isim",
            "sweep demo --vary tau=700 --vary d0=0.25,0.5 --vary no-frameinit=false,true --metrics isim"
        ),
    ])
    func optionsGetTheirPresentForm(recorded: String, expected: String) {
        #expect(present(recorded) == expected)
    }

    @Test(arguments: [
        ("run clips", "sweep clips"),
        ("run folder clips", "sweep clips"),
        ("run folder --data set.csv", "sweep set.csv"),
        ("run folder clips --annotations set.csv", "sweep set.csv --data clips"),
        ("ablate folder clips --rows full,scond", "ablate clips --rows full,scond"),
        ("run -- -clips", "sweep ./-clips"),
    ])
    func theUsersFilesBecomeTheTestSet(recorded: String, expected: String) {
        #expect(present(recorded, testSet: "folder") == expected)
    }

    @Test func importedModelsAreNamedByTheirFiles() {
        #expect(present("run demo --systems A") == "sweep demo --model consisti2v,runs/demo/systems/A.json")
        #expect(
            present("run demo --generator none --systems x/A.json,all --out o", imported: ["A", "B"])
                == "sweep demo --out o --model x/A.json,o/systems/B.json")
    }

    @Test func modelsOfSeveralSizesStayAllowed() {
        #expect(present("run demo --model a,b", unlike: true) == "sweep demo --model a,b --allow size,length")
    }

    @Test(arguments: ["sweep demo", "score run", "ablate demo --factorial --limit 2", "ablate plan.yaml"])
    func commandsThatStillWorkStayAsTheyAre(recorded: String) {
        #expect(present(recorded) == nil)
    }
}
