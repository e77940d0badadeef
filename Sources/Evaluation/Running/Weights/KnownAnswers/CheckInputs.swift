import Checkpoints

/// The images and videos of the checks. They belong to others, so they are downloaded from their repositories into the folder
/// `known-answers` of the cache, and used only if their hashes match.
enum CheckInputs {
    static let backyard = input(
        "ltx2.mp4", from: "hao-ai-lab/FastVideo", commit: "2f3d4074064e4d86f99dc784ebbaa296e6f5925f",
        path: "fastvideo/tests/eval/asset/ltx2.mp4", licence: "Apache-2.0", size: 1_526_926,
        sha256: "ad382e708553e9b443ab2444a629fe7b6ff26eacbd2cfb8bdcbabf13198f9f76")
    /// A result file that contains the prompt of `backyard`.
    static let backyardResult = input(
        "ltx2.json", from: "hao-ai-lab/FastVideo", commit: "2f3d4074064e4d86f99dc784ebbaa296e6f5925f",
        path: "fastvideo/tests/eval/reference_scores/vbench.overall_consistency.json", licence: "Apache-2.0",
        size: 726,
        sha256: "64ad3b51ef72e6456aab612bf97cbf7506d3a68b3d7a53d0f5564a2c57635aca")
    static let diagram = input(
        "CLIP.png", from: "openai/CLIP", commit: "d05afc436d78f1c48dc0dbf8e5980a9d471f35f6",
        path: "CLIP.png", licence: "MIT", size: 252_444,
        sha256: "308a3ca4503f1c7a07803916c369d78c4ef501e5ab7fc727da9b5e1d2f9ec85b")
    static let glowing1 = input(
        "glowing_512_1.png", from: "sayakpaul/cmmd-pytorch",
        commit: "f7673a9f46320ac958878c19f7686e203376ad9d",
        path: "reference_images/glowing_512_1.png", licence: "Apache-2.0", size: 323_442,
        sha256: "1ba350931f761469cd3064f050d391c72ffbea793272bd6c36a202e510b28d00")
    static let glowing2 = input(
        "glowing_512_2.png", from: "sayakpaul/cmmd-pytorch",
        commit: "f7673a9f46320ac958878c19f7686e203376ad9d",
        path: "generated_images/glowing_512_2.png", licence: "Apache-2.0", size: 332_478,
        sha256: "d8629f325de45f4dff3ce75b25665db940ad50c519250dc68e98224594522f1e")
    /// People with an elephant, 640×463.
    static let elephant = input(
        "000000497110.jpg", from: "JialianW/GRiT", commit: "39b33dbc0900e4be0458af14597fcb1a82d933bb",
        path: "demo_images/000000497110.jpg", licence: "MIT; a photograph of COCO", size: 311_822,
        sha256: "69d8a975c166e5cd0263f86b4decac9a70a1950ce4630f8909f678dea84062d6")
    /// An example image of ConsistI2V, 1280×768.
    static let iceCream = input(
        "example_04.png", from: "TIGER-AI-Lab/ConsistI2V", commit: "152102bbb50bace6eec84fd451b895b6ccc2629f",
        path: "assets/example/example_04.png", licence: "MIT", size: 950_798,
        sha256: "71bcebbaaa19c885ab72849a4dccaff884181ab2eba8acbe4a6f90e6c0e75944")
    static let juggling = input(
        "v_SoccerJuggling_g23_c01.avi", from: "pytorch/vision", commit: "v0.14.1",
        path: "test/assets/videos/v_SoccerJuggling_g23_c01.avi",
        licence: "BSD-3-Clause; an excerpt of UCF-101", size: 508_394,
        sha256: "e1d577a0b1590e3885d1117950a90adfe4849f222eafcc3aea73683e602dc26a")

    /// Five images of TID2013 with distortions, and without.
    static let distorted = calibration(
        "dist",
        [
            "bb817e7fef614dcc12b3a99af33ce3d201bc4d56c4827254c0bcc4fa6ea11151",
            "f3d685983aacd76b2c131579ea60cee345205a1169a4bd2ff5f3039ecf81729e",
            "726e043e99d8e07235c2535107d4bb6fc85bad0cb3cc7d6ba3ecf3364ac97539",
            "8ad39042d7e17d6c96ecfd8c4b9f0e98c803b303a92d368ef57bc9c3c40f5330",
            "e0c6000652d270d1c39b7094761d01e14695fc5aa7cb76b945be6391327ee886",
        ])
    static let undistorted = calibration(
        "ref",
        [
            "28441215ca5b6358e6267717250a02eeec4fa5ef73ae454870b8426320f980a8",
            "c8500941a30397bc9e613a297e1286bdb955f49926148f58e7963d6e82b03c9f",
            "445c2c0fcb47898e9cd8e6de640f2545621d27cbb248c69ef2c84d8204723061",
            "b5d6738ece811f45f43c5bce425ad5d18d5c78466989001fe1129fcdd08efdab",
            "b8a2ede827d8db21c45f9ca1fb1c043bcec571b5a7243b4ea1aab3fb4feb7e0b",
        ])
    static let calibrationNames = ["I03", "I04", "I06", "I08", "I19"]

    private static func calibration(_ kind: String, _ hashes: [String]) -> [OfficialFile] {
        zip(calibrationNames, hashes).map { name, hash in
            input(
                "\(kind)-\(name).bmp", from: "chaofengc/IQA-PyTorch",
                commit: "01ae427f9afd66842031d3a7cb694dcad5b5cbb8",
                path: "ResultsCalibra/\(kind)_dir/\(name).bmp",
                licence: "PolyForm Noncommercial 1.0; images of TID2013",
                size: 589_878, sha256: hash)
        }
    }

    private static func input(
        _ name: String, from repository: String, commit: String, path: String, licence: String, size: Int,
        sha256: String
    ) -> OfficialFile {
        OfficialFile(
            id: name, networks: [], location: "known-answers/\(name)",
            origin: .web("https://github.com/\(repository)/raw/\(commit)/\(path)"), release: commit,
            licence: licence,
            size: size, sha256: sha256, citation: repository)
    }
}
