import Metrics
import Store
import StoredWork
import Tensor

/// Features of one video, image or prompt.
typealias KnownFeatures = [FeatureKey: KnownFeature]

/// A feature from the store, or made because the store lacks it.
struct KnownFeature {
    /// The feature, or why it could not be made.
    var tensor: Result<Tensor, any Error>
    /// The name of the kernels that computed it.
    var kernels: String?
    /// The record to store, or nil if the feature came from the database.
    var fresh: FeatureRecord?
}

extension KnownFeatures {
    /// The features that the database does not hold yet, in a fixed order.
    var fresh: [(key: FeatureKey, record: FeatureRecord)] {
        sorted { $0.key < $1.key }.compactMap { key, feature in feature.fresh.map { (key, $0) } }
    }
}

extension FeatureCache {
    /// Looks features up, and makes those that the store lacks.
    ///
    /// - Throws: errors that concern all videos.
    func features(_ keys: [FeatureKey], of subject: Subject, make: (FeatureKey) throws -> Tensor) throws
        -> KnownFeatures
    {
        func feature(_ key: FeatureKey) throws -> KnownFeature {
            for held in [key, key.whole].compactMap(\.self) {
                guard let known = try store.feature(address(held, of: subject)) else { continue }
                return KnownFeature(tensor: .success(known.tensor), kernels: known.engine?.kernels)
            }
            let tensor = try make(key)
            let record = FeatureRecord(
                address: address(key, of: subject), elements: tensor.values, rows: tensor.rows,
                columns: tensor.width, engine: engine)
            return KnownFeature(tensor: .success(tensor), kernels: engine?.kernels, fresh: record)
        }
        return try Set(keys).sorted().reduce(into: [:]) { features, key in
            do {
                features[key] = try feature(key)
            } catch  where !error.endsRun {
                features[key] = KnownFeature(tensor: .failure(error))
            }
        }
    }
}

extension FeatureReader {
    /// Features of the prompt and of labels, as far as a video has these texts.
    func features(_ keys: [FeatureKey], ofTextsIn inputs: VideoInputs) throws -> KnownFeatures {
        try keys.grouped(by: \.textInput).reduce(into: [:]) { found, keys in
            guard let text = inputs.text(keys[0].textInput) else { return }
            let features = try cache.features(keys, of: .prompt(text)) {
                try networks.feature($0, ofPrompt: text)
            }
            found.merge(features) { first, _ in first }
        }
    }
}
