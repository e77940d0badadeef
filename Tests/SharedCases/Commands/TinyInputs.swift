import Foundation
import TestSupport

/// A test set and a model for tests of bookkeeping, which all tests share and none may change.
///
/// They need no network, and no drawing: each sample of the test set `demo` takes half a second to draw.
package enum TinyInputs {
    /// A manifest of 32 samples with reference videos of 16×16 pixels. Every second prompt has a ball.
    package static var samples: String { get throws { try project.get().path("samples.csv") } }

    /// A custom model whose videos depend on the seed and on the option `level`.
    package static var model: String { get throws { try project.get().path("model.sh") } }

    /// An entry of a plan's `suites`.
    package static func testSet(limit: Int, name: String = "tiny") throws -> String {
        "{ test_set: '\(try samples)', name: \(name), limit: \(limit) }"
    }

    /// It waits before each answer, so that tests can interrupt it. It announces that it has loaded, because otherwise a
    /// variant whose videos each came from another process would have no generation times.
    private static let script = #"""
        #!/bin/sh
        echo '{"protocol":1,"name":"Tiny","fps":8,"options":{"level":{"default":"low"}}}'
        echo '{"loaded":true}'
        field() { printf '%s' "$line" | sed "s/.*\"$1\":\"*\([^\",}]*\).*/\1/"; }
        while read -r line; do
            video="$(field output).npy"
            { cat "${0%/*}/header"; yes "$(field seed) $(field level)" | head -c 3072; } >"$video"
            sleep 0.2
            echo "{\"id\":$(field id),\"video\":\"$video\"}"
        done
        """#

    nonisolated(unsafe) private static let project = Result {
        let project = try Project()
        var manifest = "id,image,prompt,category,reference\n"
        for number in 0..<32 {
            let thing = number.isMultiple(of: 2) ? "ball" : "boat"
            try project.put("images/\(number).png", 2 * number)
            try project.put("real/\(number).npy", 2 * number + 1)
            manifest += "v\(number),images/\(number).png,\(thing) \(number),\(thing)s,real/\(number).npy\n"
        }
        try project.write(manifest, to: "samples.csv")
        try project.write(Project.arrayHeader(shape: "4, 16, 16, 3"), to: "header")
        try project.write(script, to: "model.sh")
        try makeExecutable(project.path("model.sh"))
        return project
    }
}
