import Files
import Foundation
import Samples
import TestSupport
import Testing

@Suite("A table gives the same samples however it is passed")
final class TestSetTableTests {
    typealias Route = Dataset.Route

    private let data = Dataset()

    private func rows(_ set: TestSetFiles) -> [String] { data.rows(set.samples) }

    @Test(arguments: Route.allCases, ["video,first_frame_path", "reference,image", "clip,start"])
    func everyColumnArrives(route: Route, files: String) throws {
        try data.write(to: "set/v/a.mp4", "set/v/b.mp4", "set/s/one.jpg", "set/s/two.jpg")
        let table = """
            \(files),caption,dimension,objects,score
            v/a.mp4,s/two.jpg,it runs,animals,cat,1
            v/a.mp4,s/two.jpg,it sits,animals,cat,2
            v/b.mp4,s/one.jpg,it grows,plants,tree,3
            """
        let set = try data.read(table, route, columns: [.category: "dimension"])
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
        try data.write(to: "set/a.jpg", "set/b.jpg")
        let expected = ["a.jpg|it runs|x", "a.jpg|it sits|x", "b.jpg|it grows|y"]
        let json =
            #"[{"image": "a.jpg", "prompts": ["it runs", "it sits"], "class": "x"}, {"image": "b.jpg", "prompts": ["it grows"], "class": "y"}]"#
        #expect(try rows(data.read(json, route, ending: "json")) == expected)

        try FileManager.default.removeItem(atPath: data.root)
        try data.write(to: "set/a.jpg", "set/b.jpg")
        #expect(
            try rows(
                data.read(
                    "a.jpg,it runs,x\na.jpg,it sits,x\nb.jpg,it grows,y", route,
                    columns: [.prompt: "2", .category: "3"])) == expected)
    }

    @Test(arguments: Route.allCases) func categoriesArriveWithoutPrompts(route: Route) throws {
        try data.write(to: "set/a.mp4", "set/b.mp4")
        let set = try data.read("label,video,split\ndiving,a.mp4,val\nrowing,b.mp4,val", route)
        #expect(rows(set) == ["a.mp4|diving", "b.mp4|rowing"])
    }

    @Test(arguments: Route.allCases) func aRecordForEachIDWithItsImageInAList(route: Route) throws {
        try data.write(to: "set/cup/9.jpg", "set/hat/2.jpg")
        let json = """
            {"one": {"img_paths": ["hat/2.jpg"], "prompt": "it falls", "class": "x"},
             "two": {"img_paths": ["cup/9.jpg"], "prompt": "it steams", "class": "y"}}
            """
        let set = try data.read(json, route, ending: "json")
        #expect(rows(set) == ["cup/9.jpg|it steams|y", "hat/2.jpg|it falls|x"])
    }

    @Test(arguments: [Route.data, .prompts, .inFolder]) func aRecordForEachVideo(route: Route) throws {
        try data.write(to: "set/a.mp4", "set/b.mkv")
        let json = """
            {"b": {"timestamps": [[0, 4], [9, 12]], "sentences": ["it runs", "it sits"], "class": "x"},
             "a": {"timestamps": [[0, 3]], "sentences": ["it grows"], "class": "y"}}
            """
        let set = try data.read(json, route, ending: "json", columns: [.prompt: "sentences", .start: "none"])
        #expect(rows(set) == ["a.mp4|it grows|y", "b.mkv|it runs|x", "b.mkv|it sits|x"])
        #expect(throws: TestSetError.self) {
            try data.read(json, route, ending: "json", columns: [.prompt: "sentences"])
        }
    }

    @Test(arguments: Route.allCases, [5, 20])
    func onlySeveralTimesInOneVideoAreAQuestion(route: Route, start: Int) throws {
        try data.write(to: "set/a.mp4", "set/b.mp4")
        let table = "video,caption,start_time\na.mp4,it runs,5\na.mp4,it sits,\(start)\nb.mp4,it grows,9"
        if start == 5 {
            #expect(try data.read(table, route).warnings == [])
        } else {
            #expect(throws: TestSetError.self) { try data.read(table, route) }
        }
    }

    @Test(arguments: [Route.data, .prompts, .inFolder]) func convertedFilesKeepTheirRows(route: Route) throws
    {
        try data.write(to: "set/a.avi.mp4", "set/b.mov.mp4")
        let set = try data.read("video,caption\nb.mov,it runs\nb.mov,it sits\na.avi,it grows", route)
        #expect(rows(set) == ["a.avi.mp4|it grows|all", "b.mov.mp4|it runs|all", "b.mov.mp4|it sits|all"])
    }

    @Test func everyPromptOfAnAbsentVideoIsCounted() throws {
        try data.write(to: "set/v599.mp4")
        let lines = (0..<600).map { #"{"video": "v\#($0).mp4", "caption": ["it runs", "it sits"]}"# }
        let set = try data.read(lines.joined(separator: "\n"), .data, ending: "jsonl")
        #expect(set.samples.count == 2)
        #expect(set.counts.notes.contains { $0.contains("1198 of 1200") })
    }

    @Test(arguments: [Route.data, .prompts]) func similarNamesBringTheirRows(route: Route) throws {
        try data.write(to: "set/0001_frame.jpg", "set/0002_frame.jpg")
        let set = try data.read(
            "video,description,category\n0002_take.mp4,it flows,Fluids\n0001_take.mp4,it falls,Solids", route)
        #expect(rows(set) == ["0001_frame.jpg|it falls|Solids", "0002_frame.jpg|it flows|Fluids"])
        #expect(set.warnings == [])
    }

    @Test func aSplitSelectsItsRowsAmongMany() throws {
        try data.write(to: "set/7.webm", "set/1900.webm", "set/5000.webm")
        let table =
            "id,label,template,duration\n"
            + (0..<2000).map { "\($0),pushing the box \($0),Pushing [something] away,5000\n" }.joined()
        #expect(throws: TestSetError.self) { try data.read(table, .data) }

        let stated = try data.read(table, .data, columns: [.prompt: "label", .category: "template"])
        #expect(stated.samples.map(\.id) == ["7", "1900"])
        #expect(stated.samples.map(\.prompt) == ["pushing the box 7", "pushing the box 1900"])
        #expect(
            stated.counts.typedNotes.facts.map(\.kind) == [
                .filesWithoutRow(count: 1, examples: ["5000.webm"])
            ])
        #expect(stated.counts.notes.contains { $0.contains("1998 of 2000") })
        #expect(stated.counts.leftOut.map(\.count) == [1])
    }

    @Test func aRowDoesNotTakeANamesakeOfItsFile() throws {
        try data.write(to: "set/cat/1.mp4", "set/dog/2.mp4")
        #expect(
            try rows(data.read("video,prompt\ndog/1.mp4,barks\ndog/2.mp4,digs", .data)) == [
                "dog/2.mp4|digs|dog"
            ])
        #expect(
            try rows(data.read("video,prompt,class\n1,barks,dog\n1,purrs,cat", .data)) == [
                "cat/1.mp4|purrs|cat"
            ])
        try data.write(to: "set/dog/1.mp4")
        #expect(throws: TestSetError.self) { try self.data.read("video,prompt\n1.mp4,barks", .data) }
    }

    @Test(arguments: [Route.data, .prompts]) func aClipIsNamedByItsVideoAndItsTimes(route: Route) throws {
        try data.write(to: "set/kWx_000000_000010.mp4", "set/kWx_000020_000030.mp4")
        let table =
            "youtube_id,start,end,caption\nQQo,0,10,another\nkWx,20,30,late\nkWx,0,10,early\nkWx,10,20,absent"
        #expect(
            try rows(data.read(table, route)) == [
                "kWx_000000_000010.mp4|early|all", "kWx_000020_000030.mp4|late|all",
            ])
    }

    @Test func aListOfTagsIsACategory() throws {
        try data.write(to: "set/a.jpg")
        let json = #"[{"id": "a", "video": ["address", "0,5"], "prompt": "runs", "tags": ["y", "x"]}]"#
        #expect(
            try rows(data.read(json, .data, ending: "json", columns: [.category: "tags"])) == [
                "a.jpg|runs|x+y"
            ])
    }

    @Test(arguments: [Route.data, .prompts]) func aRowGetsNoFileOfAnotherCategory(route: Route) throws {
        try data.write(to: "set/cat/001.mp4", "set/cat/002.mp4", "set/dog/002.mp4")
        let table = "id,category,prompt\n001,dog,runs\n002,dog,sleeps"
        let prompted = try data.read(table, route).samples.filter { $0.prompt != nil }
        #expect(data.rows(prompted) == ["dog/002.mp4|sleeps|dog"])
        #expect(
            try data.rows(data.scored(prompts: table)) == [
                "cat/001.mp4|cat", "cat/002.mp4|cat", "dog/002.mp4|sleeps|dog",
            ])
    }

    @Test func aFilesOwnLineWinsOverItsCategory() throws {
        try data.write(to: "set/boats/sea.png", "set/boats/lake.png", "set/boats/river.png")
        let set = try data.read("boats: it floats\nsea: it sails", .prompts, ending: "txt")
        #expect(
            rows(set) == [
                "boats/lake.png|it floats|boats", "boats/river.png|it floats|boats",
                "boats/sea.png|it sails|boats",
            ])
    }

    @Test func theLineOfAFileIsNotForFilesThatBeginLikeIt() throws {
        try data.write(to: "set/cat.png", "set/cat_b.png", "set/cat_c.png", "set/cat_d.png")
        let set = try data.read("cat: it runs\ncat_b: it sits", .prompts, ending: "txt")
        #expect(
            rows(set) == ["cat.png|it runs|all", "cat_b.png|it sits|all"])
    }

    @Test func theAdvisedPatternReadsSeveralTablesLikeOne() throws {
        try data.write(to: "set/cat/images/a.jpg", "set/dog/images/b.jpg")
        for (table, row) in ["cat/1": "a.jpg,it runs", "cat/2": "a.jpg,it sits", "dog/1": "b.jpg,it barks"] {
            try data.write("image,caption,force\n\(row),1", to: "set/\(table).csv")
        }
        let advice = try PrintedAdvice.all {
            try TestSetFiles(at: "\(data.root)/set", options: InputOptions())
        }
        let set = try TestSetFiles(
            at: "\(data.root)/set", options: #require(advice.first).applied(to: InputOptions()))
        #expect(
            rows(set) == [
                "cat/images/a.jpg|it runs|cat", "cat/images/a.jpg|it sits|cat",
                "dog/images/b.jpg|it barks|dog",
            ])
        #expect(set.counts.notes.count { $0.contains("unused: force") } == 1)
    }

    @Test func severalTextsForOneSampleAreNoChoice() throws {
        try data.write(to: "set/a.png", "texts/a_1.txt", "texts/a_2.txt")
        var options = InputOptions()
        options.prompts = "\(data.root)/texts/{sample}_*.txt"
        #expect(throws: TestSetError.self) { try TestSetFiles(at: "\(data.root)/set", options: options) }
    }

    @Test func aFolderThatARowNamesIsItsOwn() throws {
        try data.write(to: "set/cat/1.mp4", "set/dog/2.mp4", "set/stills/one.png", "set/stills/two.png")
        let table = "video,image,category,prompt\ncat/1.mp4,one.png,dog,runs\n2.mp4,two.png,dog,sleeps"
        #expect(
            try rows(data.read(table, .data)) == [
                "stills/one.png|cat/1.mp4|runs|dog", "stills/two.png|dog/2.mp4|sleeps|dog",
            ])
    }

    @Test(arguments: Route.allCases, ["video", "file", "clip"]) func anAnimationIsAVideo(
        route: Route, header: String
    ) throws {
        try data.writeVideo("set/a.gif", frames: 3)
        try data.writeVideo("set/b.gif", frames: 4)
        let samples = try data.read("\(header),caption\na.gif,it runs\nb.gif,it sits", route).samples
        #expect(samples.map(\.video?.fileName) == ["a.gif", "b.gif"])
        #expect(samples.map(\.image) == [nil, nil])
    }

    @Test func wholeNamesAreABetterKeyThanTheirBeginnings() throws {
        try data.write(to: "set/P01_13.mp4")
        let table =
            "participant_id,video_id,caption,noun\nP01,P01_11,takes a plate,13\nP01,P01_13,opens a door,2"
        #expect(try rows(data.read(table, .data)) == ["P01_13.mp4|opens a door|all"])
    }

    @Test(arguments: [
        "c.mp4,one,x\nc.mp4,another,x", "c.mp4,one, two and three,x", "c.mp4,one,x\nc.mp4,one,x",
    ])
    func aFaultInAnUnusedRowCostsNothing(fault: String) throws {
        try data.write(to: "set/a.mp4", "set/b.mp4")
        let table = "video,prompt,category\na.mp4,it runs,x\n\(fault)\nb.mp4,it sits,y"
        let expected = ["a.mp4|it runs|x", "b.mp4|it sits|y"]
        #expect(try data.rows(data.scored(prompts: table)) == expected)
        for route in [Route.data, .prompts, .asMetadata] {
            #expect(try rows(data.read(table, route)) == expected)
        }
    }

    @Test func aFaultInAUsedRowIsNamed() throws {
        try data.write(to: "set/a.mp4")
        #expect(throws: TestSetError.self) { try self.data.read("video,prompt\na.mp4,one, two", .data) }
    }

    @Test func finishedVideosTakeTheTablesOfTestSets() throws {
        try data.write(to: "set/videos/a.mp4", "set/videos/a (2).mp4", "set/videos/b.mp4")
        let lists =
            #"[{"image": ["a.jpg"], "prompts": ["it runs", "it sits"]}, {"image": ["b.jpg"], "prompts": ["it grows"]}]"#
        let prompts = try data.scored(prompts: lists, ending: "json").map {
            "\($0.id.fileName): \($0.prompt ?? "")"
        }
        #expect(prompts.sorted() == ["a (2): it sits", "a: it runs", "b: it grows"])

        let categories = try data.scored(prompts: "label,video\ndiving,a.mp4\nrowing,b.mp4")
        #expect(categories.first { $0.id == "videos/b" }?.category == "rowing")
    }

    @Test func aCategoryOfRecordsNamesTheOtherColumns() throws {
        try data.write(to: "set/a.jpg")
        let json = #"[{"image": "a.jpg", "prompt": "runs", "category": {"main": "x"}, "domain": "y"}]"#
        let error = #expect(throws: TestSetError.self) { try self.data.read(json, .data, ending: "json") }
        #expect(error?.description.contains("domain") == true)
        #expect(
            try rows(data.read(json, .data, ending: "json", columns: [.category: "none"])) == [
                "a.jpg|runs|all"
            ])
    }

    @Test func theOriginIsNoPrompt() throws {
        try data.write(to: "set/a.mp4")
        #expect(
            try data.read("video,sample,origin\na.mp4,a,sample: equal name", .manifest).samples[0].prompt
                == nil)
    }
}
