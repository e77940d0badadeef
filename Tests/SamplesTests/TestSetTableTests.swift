import Files
import Foundation
import Samples
import TestSupport
import Testing

@Suite("A table gives the same samples however it is passed")
final class TestSetTableTests {
    enum Route: CaseIterable { case manifest, data, prompts, inFolder, asPrompts, asMetadata }

    private let root = NSTemporaryDirectory() + UUID().uuidString

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private func write(_ text: String = "x", to files: String...) throws {
        for file in files {
            try FileManager.default.createDirectory(
                atPath: "\(root)/\(file)".parentFolder, withIntermediateDirectories: true)
            try text.write(toFile: "\(root)/\(file)", atomically: false, encoding: .utf8)
        }
    }

    private func read(
        _ table: String, _ route: Route, ending: String = "csv", columns: [ColumnRole: String] = [:]
    ) throws -> TestSet {
        let names: [Route: String] = [
            .data: "lists/a", .prompts: "lists/a", .asPrompts: "set/prompts", .asMetadata: "set/metadata",
        ]
        let file = "\(names[route] ?? "set/descriptions").\(ending)"
        try write(table, to: file)
        var options = InputOptions()
        options.columns = columns
        options.needsPrompts = true
        if route == .data { options.table = "\(root)/\(file)" }
        if route == .prompts { options.prompts = "\(root)/\(file)" }
        return try TestSet(at: "\(root)/\(route == .manifest ? file : "set")", options: options)
    }

    private func rows(_ set: TestSet) -> [String] {
        set.samples.map { sample in
            let files = [sample.image, sample.reference ?? sample.video].map {
                $0?.replacing("\(root)/set/", with: "")
            }
            return (files + [sample.prompt, sample.category] + sample.objects).compactMap(\.self).joined(
                separator: "|")
        }.sorted()
    }

    @Test(arguments: Route.allCases, ["video,first_frame_path", "reference,image", "clip,start"])
    func everyColumnArrives(route: Route, files: String) throws {
        try write(to: "set/v/a.mp4", "set/v/b.mp4", "set/s/one.jpg", "set/s/two.jpg")
        let table = """
            \(files),caption,dimension,objects,score
            v/a.mp4,s/two.jpg,it runs,animals,cat,1
            v/a.mp4,s/two.jpg,it sits,animals,cat,2
            v/b.mp4,s/one.jpg,it grows,plants,tree,3
            """
        let set = try read(table, route, columns: [.category: "dimension"])
        #expect(
            rows(set) == [
                "s/one.jpg|v/b.mp4|it grows|plants|tree", "s/two.jpg|v/a.mp4|it runs|animals|cat",
                "s/two.jpg|v/a.mp4|it sits|animals|cat",
            ])
        #expect(Set(set.samples.map(\.id)).count == 3)
        #expect(set.counts.samples == 3)
        #expect(set.warnings == [])
        #expect(set.counts.notes.count { $0.contains("unused: score") } == 1)
    }

    @Test(arguments: Route.allCases) func aListOfPromptsAndATableWithoutAHeader(route: Route) throws {
        try write(to: "set/a.jpg", "set/b.jpg")
        let expected = ["a.jpg|it runs|x", "a.jpg|it sits|x", "b.jpg|it grows|y"]
        let json =
            #"[{"image": "a.jpg", "prompts": ["it runs", "it sits"], "class": "x"}, {"image": "b.jpg", "prompts": ["it grows"], "class": "y"}]"#
        #expect(try rows(read(json, route, ending: "json")) == expected)

        try FileManager.default.removeItem(atPath: root)
        try write(to: "set/a.jpg", "set/b.jpg")
        #expect(
            try rows(
                read(
                    "a.jpg,it runs,x\na.jpg,it sits,x\nb.jpg,it grows,y", route,
                    columns: [.prompt: "2", .category: "3"])) == expected)
    }

    @Test(arguments: Route.allCases) func categoriesArriveWithoutPrompts(route: Route) throws {
        try write(to: "set/a.mp4", "set/b.mp4")
        let set = try read("label,video,split\ndiving,a.mp4,val\nrowing,b.mp4,val", route)
        #expect(rows(set) == ["a.mp4|diving", "b.mp4|rowing"])
    }

    @Test(arguments: Route.allCases) func aRecordForEachIDWithItsImageInAList(route: Route) throws {
        try write(to: "set/cup/9.jpg", "set/hat/2.jpg")
        let json = """
            {"one": {"img_paths": ["hat/2.jpg"], "prompt": "it falls", "class": "x"},
             "two": {"img_paths": ["cup/9.jpg"], "prompt": "it steams", "class": "y"}}
            """
        let set = try read(json, route, ending: "json")
        #expect(rows(set) == ["cup/9.jpg|it steams|y", "hat/2.jpg|it falls|x"])
    }

    @Test(arguments: [Route.data, .prompts, .inFolder]) func aRecordForEachVideo(route: Route) throws {
        try write(to: "set/a.mp4", "set/b.mkv")
        let json = """
            {"b": {"timestamps": [[0, 4], [9, 12]], "sentences": ["it runs", "it sits"], "class": "x"},
             "a": {"timestamps": [[0, 3]], "sentences": ["it grows"], "class": "y"}}
            """
        let set = try read(json, route, ending: "json", columns: [.prompt: "sentences"])
        #expect(rows(set) == ["a.mp4|it grows|y", "b.mkv|it runs|x", "b.mkv|it sits|x"])
        #expect(set.warnings.count { $0.contains("timestamps") } == 1)
    }

    @Test(arguments: Route.allCases, [5, 20])
    func onlySeveralTimesInOneVideoAreAWarning(route: Route, start: Int) throws {
        try write(to: "set/a.mp4", "set/b.mp4")
        let table = "video,caption,start_time\na.mp4,it runs,5\na.mp4,it sits,\(start)\nb.mp4,it grows,9"
        #expect(try read(table, route).warnings.count == (start == 5 ? 0 : 1))
    }

    @Test(arguments: [Route.data, .prompts, .inFolder]) func convertedFilesKeepTheirRows(route: Route) throws
    {
        try write(to: "set/a.avi.mp4", "set/b.mov.mp4")
        let set = try read("video,caption\nb.mov,it runs\nb.mov,it sits\na.avi,it grows", route)
        #expect(rows(set) == ["a.avi.mp4|it grows|all", "b.mov.mp4|it runs|all", "b.mov.mp4|it sits|all"])
    }

    @Test func everyPromptOfAnAbsentVideoIsCounted() throws {
        try write(to: "set/v599.mp4")
        let lines = (0..<600).map { #"{"video": "v\#($0).mp4", "caption": ["it runs", "it sits"]}"# }
        let set = try read(lines.joined(separator: "\n"), .data, ending: "jsonl")
        #expect(set.samples.count == 2)
        #expect(set.counts.notes.contains { $0.contains("1198 of 1200") })
    }

    @Test(arguments: [Route.data, .prompts]) func similarNamesBringTheirRows(route: Route) throws {
        try write(to: "set/0001_frame.jpg", "set/0002_frame.jpg")
        let set = try read(
            "video,description,category\n0002_take.mp4,it flows,Fluids\n0001_take.mp4,it falls,Solids", route)
        #expect(rows(set) == ["0001_frame.jpg|it falls|Solids", "0002_frame.jpg|it flows|Fluids"])
        #expect(set.warnings.count == (route == .data ? 1 : 0))
    }

    @Test func aSplitSelectsItsRowsAmongMany() throws {
        try write(to: "set/7.webm", "set/1900.webm", "set/5000.webm")
        let table =
            "id,label,template,duration\n"
            + (0..<2000).map { "\($0),pushing the box \($0),Pushing [something] away,5000\n" }.joined()
        let guessed = try read(table, .data)
        #expect(guessed.warnings.count == 1)
        #expect(guessed.samples.map(\.category) == ["all", "all"])

        let stated = try read(table, .data, columns: [.prompt: "label", .category: "template"])
        #expect(stated.samples.map(\.id) == ["7", "1900"])
        #expect(stated.samples.map(\.prompt) == ["pushing the box 7", "pushing the box 1900"])
        #expect(stated.warnings == [])
        #expect(stated.counts.notes.contains { $0.contains("1998 of 2000") })
        #expect(stated.counts.leftOut.map(\.count) == [1])
    }

    @Test func aRowDoesNotTakeANamesakeOfItsFile() throws {
        try write(to: "set/cat/1.mp4", "set/dog/2.mp4")
        #expect(
            try rows(read("video,prompt\ndog/1.mp4,barks\ndog/2.mp4,digs", .data)) == ["dog/2.mp4|digs|dog"])
        #expect(
            try rows(read("video,prompt,class\n1,barks,dog\n1,purrs,cat", .data)) == ["cat/1.mp4|purrs|cat"])
        try write(to: "set/dog/1.mp4")
        #expect(throws: SuiteError.self) { try self.read("video,prompt\n1.mp4,barks", .data) }
    }

    @Test(arguments: [Route.data, .prompts]) func aClipIsNamedByItsVideoAndItsTimes(route: Route) throws {
        try write(to: "set/kWx_000000_000010.mp4", "set/kWx_000020_000030.mp4")
        let table =
            "youtube_id,start,end,caption\nQQo,0,10,another\nkWx,20,30,late\nkWx,0,10,early\nkWx,10,20,absent"
        #expect(
            try rows(read(table, route)) == [
                "kWx_000000_000010.mp4|early|all", "kWx_000020_000030.mp4|late|all",
            ])
    }

    @Test func aListOfTagsIsACategory() throws {
        try write(to: "set/a.jpg")
        let json = #"[{"id": "a", "video": ["address", "0,5"], "prompt": "runs", "tags": ["y", "x"]}]"#
        #expect(
            try rows(read(json, .data, ending: "json", columns: [.category: "tags"])) == ["a.jpg|runs|x+y"])
    }

    @Test func theOriginIsNoPrompt() throws {
        try write(to: "set/a.mp4")
        #expect(
            try read("video,sample,origin\na.mp4,a,sample: equal name", .manifest).samples[0].prompt == nil)
    }
}
