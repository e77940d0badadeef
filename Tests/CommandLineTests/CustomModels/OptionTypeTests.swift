import TestSupport
import Testing

@Suite("The types of a script's options, and its exceptions", .slow)
struct OptionTypeTests {
    private let script: ScriptProject

    init() throws { script = try ScriptProject(samples: 1) }

    @Test(arguments: [
        ("", "(False, True, 25, 2.0, '007')"),
        (
            "--generator-option shake=yes --generator-option scale=3 --generator-option word=12",
            "(True, True, 25, 3.0, '12')"
        ),
    ])
    func anOptionHasTheTypeOfItsDefault(options: String, expected: String) throws {
        try script.writeModel(
            "open('got.txt', 'w').write(repr(tuple(request['options'][name] for name in ('shake', 'on', 'count', 'scale', 'word'))))",
            options:
                "'shake': {'default': False}, 'on': True, 'count': 25, 'scale': 2.0, 'word': '007', 'unset': None"
        )
        try script.sweep(options)
        #expect(try script.project.text("got.txt") == expected)
    }

    @Test func aValueOfAnotherTypeIsRejected() throws {
        try script.writeModel(options: "'count': 25")
        try script.sweep("--generator-option count=many", status: 64)
    }

    @Test func anExceptionIsPrintedOnceWithItsLineAndLog() throws {
        let script = try ScriptProject(samples: 7)
        try script.writeModel("{}['absent']")
        let result = try script.project.run(line: "sweep plan.yaml --out out", status: 2)
        let text = result.output + result.errors
        #expect(text.ranges(of: "KeyError").count == 1)
        #expect(text.contains("model.py, line 11"))
        #expect(text.contains("out/logs/Model.log"))

        try script.append("import absent", to: "net.py")
        #expect(try script.sweep(status: 64).messages.contains("net.py, line 3"))
    }
}
