/// The bundled test sets of toy clips, the only kind of video that the demo weights were trained on.
package enum DemoTestSets {
    package static let ids: Set<String> = ["demo", "demo-56"]
}
