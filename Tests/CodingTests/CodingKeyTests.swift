import TestSupport
import Testing

/// Databases, hashes and JSON files contain the keys of coded types, which Swift takes from the names of their properties.
@Suite("Coding keys")
struct CodingKeyTests {
    /// The stored properties and cases that have no key of their own. Unless their type encodes them by hand, they enter no
    /// database and no hash. Swift does not warn of that if a property is optional or has a default.
    private static let declaredWithoutKey: [String: [String]] = [
        "Analysis.ConditionDifference": [
            "hasEqualLengths", "hasOnlyOtherStride", "hasUnevenSteps", "metricsLostToCommon", "ratioOfBits",
        ],
        "Analysis.Contrast": ["assessment", "step"],
        "Analysis.EarlyStopping.Decision": ["assessment", "pair"],
        "Analysis.EventSummary.Row": ["isZoom"],
        "Analysis.FactorialEffect": ["assessment"],
        "Analysis.GateObjection": ["title"],
        "Analysis.PairedFinding": ["assessment", "confounds", "extremes", "uncorrected", "variantID"],
        "Analysis.RankedVariants.Apart": ["isShort"],
        "Analysis.RegressionGate.Check": [
            "assessment", "defects", "manyFailures", "missingVideos", "obstacle", "pair", "setSamples",
            "uncorrected",
        ],
        "Analysis.ReportContent": [
            "addedDefaults", "chosenCategories", "defects", "facts", "groupingNotes", "hasOtherReferences",
            "hasRecordedFactors", "hasTimesOfWholeSet", "leftOutDefaults", "mainMetrics",
            "metricsOutsideSubset", "networks", "omissions", "paperTable", "projectFolders", "referenceCuts",
            "sampleGroups", "scriptWarnings", "sequences", "storedVideos", "timelines", "videoForms",
        ],
        "Analysis.ReportContent.Score": ["conditions"],
        "Analysis.ReportContent.SetValue": ["conditions", "hasRelatedSamples", "result", "sampleScores"],
        "Analysis.ReportContent.TestSet": ["nameInPlan"],
        "Generators.ConsistI2VSettings": [
            "chunks", "conditioning", "continuesWithFrameInit", "frameInit", "layout",
        ],
        "Generators.LayoutSource": ["still"],
        "Generators.LayoutVideo": ["content"],
        "Networks.CLIPConfig": ["network"],
        "Networks.UNetConfig": ["network"],
        "Planning.RunPlan.Invocation": ["testSetCount"],
        "Records.MetricInfo": ["declaredTraits", "frameCurve"],
        "Records.Note": ["sharedTopic"],
        "Records.Sample": ["framesPerSecond", "generatorColumns", "group", "row"],
        "Records.Timing": ["flops", "profiledFlops"],
        "Records.VideoEvent": ["isZoom"],
        "Running.PlanEstimate": ["isSpeedUnknown"],
        "Running.RunOutcome.Work": ["realClips"],
        "Samples.FileCounts": ["explanations", "matches"],
        "Store.EarlierPlan.Metric": ["ends"],
        "Store.ScoreRecord": ["key"],
    ]

    /// To rename a property, give it its old key in `CodingKeys`. A key that changes or goes needs a migration if it is stored,
    /// and makes users compute their results again if it is hashed.
    @Test func everyCodedTypeKeepsItsKeys() throws {
        let lines = try CodedType.all().map(\.line).sorted()
        try Golden.expect(lines.joined(separator: "\n") + "\n", equals: "coding-keys.txt")
    }

    @Test func everyPropertyHasAKeyOrIsDeclaredToHaveNone() throws {
        let types = try CodedType.all()
        for type in types {
            #expect(type.membersWithoutKey == Self.declaredWithoutKey[type.name, default: []], "\(type.name)")
        }
        #expect(Set(Self.declaredWithoutKey.keys).subtracting(types.map(\.name)).isEmpty)
    }
}
