// swift-tools-version:6.2
import Foundation
import PackageDescription

/// The checkout around this example.
let checkout = URL(fileURLWithPath: Context.packageDirectory)
    .deletingLastPathComponent().deletingLastPathComponent()

let library: [Target.Dependency] = [.product(name: "I2VBenchKit", package: checkout.lastPathComponent)]

let package = Package(
    name: "Example",
    dependencies: [.package(path: checkout.path)],
    targets: [
        .executableTarget(name: "Example", dependencies: library),
        // The last step of the tutorial in the library's documentation.
        .executableTarget(name: "Tutorial", dependencies: library),
        // What its other pages show.
        .executableTarget(name: "Pages", dependencies: library),
    ]
)
