import Files
import Samples
import Testing

@Suite("A row can be a moment of a longer video")
struct MomentTableTests {
    private let data = Dataset()

    /// Two films of 20 seconds, and two clips of 2.
    init() throws {
        for film in ["a", "b"] { try data.writeVideo("set/\(film).mkv", frames: 200) }
        for clip in ["c", "d"] { try data.writeVideo("set/\(clip).mkv", frames: 20) }
    }

    /// The ids and videos of the samples that have a row.
    private func moments(_ set: TestSetFiles) -> [String] {
        set.samples.filter { $0.prompt != nil }.map { "\($0.id) \($0.video?.fileName ?? "")" }.sorted()
    }

    /// Most tables here omit some of the files, which is a warning about the folder.
    private func tableWarnings(_ set: TestSetFiles) -> [String] {
        set.warnings.filter { !$0.hasPrefix("\(data.root)/set:") }
    }

    private func expectQuestion(about table: String, _ route: Dataset.Route = .data) {
        let error = #expect(throws: TestSetError.self) { try data.read(table, route) }
        #expect(error?.exitCode == 64)
    }

    @Test func eachAdviceOnColumnsWithoutAUnitWorks() throws {
        try data.write("video,prompt,start,end\na.mkv,it runs,5,9", to: "set/scenes.csv")
        let videos = try PrintedAdvice.followed(at: data.root + "/set").map(\.[0].video?.fileName)
        #expect(videos == ["a.mkv#ms=5000-9000", "a.mkv#frames=5-9", "a.mkv"])
    }

    @Test(arguments: Dataset.Route.allCases) func idsDependOnNeitherPromptsNorOrder(route: Dataset.Route)
        throws
    {
        let rows = [
            "a.mkv,it runs,100,149", "a.mkv,it runs,0,49", "a.mkv,it runs,100,120", "b.mkv,it runs,30,60",
        ]
        for order in [rows, rows.reversed()] {
            let set = try data.read(
                "video,prompt,start_frame,end_frame\n" + order.joined(separator: "\n"), route)
            #expect(
                moments(set) == [
                    "a a.mkv#frames=0-49", "a@100-120 a.mkv#frames=100-120", "a@100-149 a.mkv#frames=100-149",
                    "b@30 b.mkv#frames=30-60",
                ])
            #expect(
                set.samples.filter { $0.group != nil }.map(\.group)
                    == Array(repeating: "moments of a", count: 3))
        }
    }

    @Test(arguments: [
        #"{"database": {"a": {"annotations": [{"segment": [2, 8], "id": 0, "sentence": "x"}, {"segment": [10, 15], "id": 1, "sentence": "y"}]}}}"#,
        #"[{"video_id": "a", "clip": [{"segment": ["0:02", "0:08"], "text": "x"}, {"segment": ["0:10", "0:15"], "text": "y"}]}]"#,
    ])
    func momentsMayBeRecordsInsideTheirVideo(table: String) throws {
        let set = try data.read(table, .data, ending: "json", columns: [.timeSpan: "segment"])
        #expect(set.samples.compactMap(\.video?.fileName) == ["a.mkv#ms=2000-8000", "a.mkv#ms=10000-15000"])
        #expect(set.samples.map(\.prompt) == ["x", "y"])
    }

    @Test(arguments: Dataset.Route.allCases) func storedResultsKeepTheirIDs(route: Dataset.Route) throws {
        let table =
            "video,prompt,start_time,end_time\na.mkv,it runs,10,12\na.mkv,it sits,0,2\nb.mkv,it digs,3,5"
        #expect(
            try moments(data.read(table, route, naming: .numberedMoments)) == [
                "a (2) a.mkv#ms=0-2000", "a a.mkv#ms=10000-12000", "b b.mkv#ms=3000-5000",
            ])
    }

    @Test(arguments: [
        ("start_time,end_time", "12.5,15", "ms=12500-15000"),
        ("startTime,stopTime", "00:00:12.50,0:15", "ms=12500-15000"),
        ("start,end", "00:12.5,00:15", "ms=12500-15000"),
        ("start_ms,end_ms", "12500,15000", "ms=12500-15000"),
        ("Start (s),End (s)", "\"12,5\",15", "ms=12500-15000"),
        ("timestamp", "\"['0:00:12.500', '0:00:15']\"", "ms=12500-15000"),
        ("start_sec", "12.5", "ms=12500-"), ("frame_start,frame_end", "12.0,-1", "frames=12-"),
        ("frame_range", "12:15", "frames=12-15"), ("frame_range", "\"12,15\"", "frames=12-15"),
        ("start_time,end_time", "\"1,5\",\"2,5\"", "ms=1500-2500"),
        ("start_time,end_time", "\"0,25\",\"4,0\"", "ms=250-4000"),
        ("start_time,end_time", "\"00:00:01,500\",\"00:00:02,500\"", "ms=1500-2500"),
        ("start_time", "\"1,5\"", "ms=1500-"), ("time_range", "\"1,5-2,5\"", "ms=1500-2500"),
        ("timestamp", "\"[1,5]\"", "ms=1000-5000"), ("timestamp", "\"[1,5; 2,5]\"", "ms=1500-2500"),
        ("start_frame,end_frame,start_time,end_time", "1,9,12.5,15", "ms=12500-15000"),
    ])
    func plainHeadersAreApplied(headers: String, cells: String, fragment: String) throws {
        let set = try data.read("video,prompt,\(headers)\na.mkv,it runs,\(cells)", .data)
        #expect(set.samples.map(\.video?.fileName) == ["a.mkv#\(fragment)"])
        #expect(tableWarnings(set) == [])
    }

    @Test(arguments: [
        ("start,end", "12,15", [ColumnRole.startTime: "start"], "ms=12000-15000"),
        ("start,end", "12,15", [.startFrame: "start", .endFrame: "end"], "frames=12-15"),
        ("cut", "\"[100, 149]\"", [.frameSpan: "cut"], "frames=100-149"),
        ("audio_start_time", "3", [.start: "audio_start_time"], "ms=3000-"),
        ("timestamps", "\"[100, 110]\"", [.frameSpan: "timestamps"], "frames=100-110"),
        ("from,to", "12,15", [.startTime: "from", .endTime: "to"], "ms=12000-15000"),
        ("in_point,out_point", "12,15", [.startFrame: "in_point"], "frames=12-15"),
        ("t0,t1", "12,15", [.startTime: "t0", .endTime: "t1"], "ms=12000-15000"),
        ("offset", "12", [.startTime: "offset"], "ms=12000-"),
        ("timestamp", "12", [.startTime: "timestamp"], "ms=12000-"),
        ("timestamp", "\"1,5\"", [.startTime: "timestamp"], "ms=1500-"),
        ("timestamp", "\"1,5\"", [.timeSpan: "timestamp"], "ms=1000-5000"),
        ("frame_idx", "12", [.startFrame: "frame_idx"], "frames=12-"),
    ])
    func otherHeadersStopUntilTheirRolesAreStated(
        headers: String, cells: String, roles: [ColumnRole: String], fragment: String
    ) throws {
        let table = "video,prompt,\(headers)\na.mkv,it runs,\(cells)"
        expectQuestion(about: table)
        #expect(try moments(data.read(table, .data, columns: [.start: "none"])) == ["a a.mkv"])

        let stated = try data.read(table, .data, columns: roles)
        #expect(stated.samples.map(\.video?.fileName) == ["a.mkv#\(fragment)"])
        #expect(tableWarnings(stated) == [])
    }

    @Test(arguments: Dataset.Route.allCases) func spansOfOneFilmStopUnderAnyNames(route: Dataset.Route) {
        expectQuestion(
            about: "video,prompt,von,bis\na.mkv,it runs,0,4\na.mkv,it sits,5,9\na.mkv,it digs,12,15", route)
    }

    @Test(arguments: [
        "caption_number,words\na.mkv,it runs,0,2\na.mkv,it runs fast,1,3",
        "distance_from_camera,time_in_seconds\na.mkv,it runs,3,12\nb.mkv,it sits,4,11",
        "start,end\na.mkv,it runs,0,4\nb.mkv,it sits,0,9",
        // One file is longer than its row says.
        "start_time,end_time\nc.mkv,it runs,7,9\nd.mkv,it sits,417,419\na.mkv,it digs,50,52",
    ])
    func otherNumbersStopNothing(table: String) throws {
        let set = try data.read("video,prompt,\(table)", .data)
        #expect(!set.samples.contains { $0.video?.contains("#") == true })
    }

    @Test(arguments: ["time_start,time_end", "start,end", "start time,end time"]) func cutClipsStaySilently(
        headers: String
    ) throws {
        let set = try data.read("video,prompt,\(headers)\nc.mkv,it runs,1,3\nd.mkv,it sits,417,419", .data)
        #expect(moments(set) == ["c c.mkv", "d d.mkv"])
        #expect(tableWarnings(set) == [])
    }

    @Test func aStartBeyondTheEndIsNeverTheBeginning() throws {
        let set = try data.read(
            "video,prompt,start_time,end_time\na.mkv,it runs,5,7\nb.mkv,it sits,50,52", .data)
        #expect(moments(set) == ["a@5s a.mkv#ms=5000-7000", "b@50s b.mkv#ms=50000-52000"])
        #expect(tableWarnings(set).count == 1)
    }

    @Test func noUnitIsGuessedAndNoCellIsSkipped() throws {
        let table = "video,prompt,start,end\na.mkv,it runs,100,149\nb.mkv,it sits,soon,149"
        #expect(throws: TestSetError.self) { try data.read(table, .data, columns: [.start: "start"]) }
        #expect(throws: TestSetError.self) { try data.read(table, .data, columns: [.startFrame: "start"]) }
    }

    @Test func listsGiveASampleForEachMoment() throws {
        let printed =
            "video,timestamp,caption\na.mkv,\"[['0:00:02', '0:00:04'], ['0:00:09', '0:00:11']]\",\"['it runs', 'it sits']\""
        #expect(
            try data.read(printed, .data).samples.map { "\($0.id) \($0.prompt ?? "")" } == [
                "a@2s it runs", "a@9s it sits",
            ])

        let twoCaptions = #"[{"video": "a.mkv", "timestamp": [2, 4], "captions": ["it runs", "it hurries"]}]"#
        #expect(
            try moments(data.read(twoCaptions, .data, ending: "json")) == [
                "a@2s (2) a.mkv#ms=2000-4000", "a@2s a.mkv#ms=2000-4000",
            ])

        let windows = #"[{"video": "a.mkv", "prompt": "it runs", "windows": [[2, 4], [9, 11]]}]"#
        #expect(
            try data.read(windows, .data, ending: "json", columns: [.timeSpan: "windows"]).samples.map(\.id)
                == ["a@2s", "a@9s"])
    }

    @Test func framesNeedARateForTimes() throws {
        try data.writeVideo("set/e", frames: 60)
        expectQuestion(about: "video,prompt,start_time,end_time\ne,it runs,3,4", .manifest)
        let set = try data.read("video,prompt,start_time,end_time,fps\ne,it runs,3,4,10", .manifest)
        #expect(moments(set) == ["e@3s e#frames=30-39"])
    }
}
