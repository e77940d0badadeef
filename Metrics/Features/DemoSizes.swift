import Foundation
import Networks

// The configurations of the demo's small networks, which are made for 64×64 videos.

extension I3DConfig {
    package static var demo: I3DConfig {
        var config = I3DConfig()
        config.widthMultiplier = 0.125
        config.poolSize = [2, 2, 2]
        // The classes are the actions of the demo clips, static clips, and shuffled clips.
        config.classes = 43
        return config
    }
}

extension InceptionV3Config {
    package static var demo: InceptionV3Config {
        var config = InceptionV3Config()
        config.widthMultiplier = 0.125
        config.imageSize = 75
        // The classes are the subjects of the demo clips.
        config.classes = 21
        return config
    }
}

extension C3DConfig {
    package static var demo: C3DConfig {
        var config = C3DConfig()
        config.stageWidths = [8, 16, 32, 48, 48]
        config.hiddenWidth = 64
        config.imageSize = 64
        // The classes are the actions of the demo clips.
        config.classes = 41
        return config
    }
}

extension Tag2TextConfig {
    package static var demo: Tag2TextConfig {
        var config = Tag2TextConfig()
        config.imageSize = 64
        config.visionWidth = 32
        config.windowSize = 4
        config.depths = [1, 2, 1]
        config.visionHeads = [1, 2, 4]
        config.hiddenSize = 64
        config.intermediateSize = 128
        config.layers = 2
        config.heads = 2
        config.tagHeads = 2
        config.tagLayers = 1
        config.minLength = 6
        config.maxLength = 12
        return config
    }
}

extension ViCLIPConfig {
    package static var demo: ViCLIPConfig {
        var config = ViCLIPConfig()
        config.embeddingWidth = 64
        config.imageResolution = 64
        config.visionLayers = 3
        config.visionWidth = 128
        config.visionPatchSize = 16
        config.textWidth = 64
        config.textHeads = 2
        config.textLayers = 2
        return config
    }
}

extension RAFTConfig {
    /// Computes flow at half the frame's size. Most moving objects in the demo clips are too small and slow for cells of 8
    /// pixels.
    package static var demo: RAFTConfig {
        var config = RAFTConfig()
        config.stageWidths = [12, 16, 24]
        config.stageStrides = [1, 1, 1]
        config.featureWidth = 24
        config.hiddenWidth = 24
        config.contextWidth = 16
        config.correlationLevels = 3
        config.correlationRadius = 3
        config.motionCorrelationWidths = [32, 24]
        config.motionFlowWidths = [8, 8]
        config.motionWidth = 20
        config.headWidth = 24
        config.longestSide = 64
        // This small network converges at once: on held-out clips, 20 iterations are no more accurate.
        config.iterations = 2
        return config
    }
}

extension AMTConfig {
    /// Uses two correlation levels. Four would need 128 pixels a side, and the second already covers all of 64.
    package static var demo: AMTConfig {
        var config = AMTConfig()
        config.pyramidWidths = [12, 16, 24, 32]
        config.stageWidths = [16, 24, 32]
        config.featureWidth = 32
        config.correlationLevels = 2
        config.sideWidth = 8
        config.updateCorrelationWidth = 32
        config.updateFlowWidth = 12
        config.updateJointWidth = 32
        config.updateWidth = 40
        return config
    }
}

extension GRiTConfig {
    package static var demo: GRiTConfig {
        var config = GRiTConfig()
        config.patchSize = 8
        config.width = 64
        config.depth = 3
        config.heads = 2
        config.positionImageSize = 64
        config.imageSize = 64
        config.windowSize = 4
        config.globalBlocks = [2]
        config.pyramidWidth = 32
        config.proposalGroups = 8
        config.proposalConvolutions = 2
        config.proposals = 24
        config.proposalsPerLevel = 100
        config.detectionsPerImage = 8
        // Boxes of different names may cover each other: all bubbles, all weeds.
        config.detectionOverlap = 0.9
        config.boxWidth = 128
        config.textPoolSize = 4
        config.textWidth = 64
        config.textLayers = 2
        config.textHeads = 2
        config.textInnerWidth = 128
        config.textPositions = 64
        config.maximumTokens = 6
        return config
    }
}

/// Small weights that come with the program, trained on demo clips by the scripts in `Training`.
package enum DemoWeights {
    /// Folder with one `NETWORK.safetensors` per trained network.
    package static var folder: URL { Bundle.module.bundleURL.appendingPathComponent("Resources/demo") }
}
