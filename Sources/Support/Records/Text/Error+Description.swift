import Foundation

/// Turns errors into short texts for users.
extension Error {
    /// The path and the system's reason for one of Foundation's errors, whose own description lists domains and codes. nil for
    /// all other errors.
    package var foundationDescription: String? {
        if let error = self as? DecodingError { return error.plainDescription }

        let error = self as NSError
        guard [NSCocoaErrorDomain, NSPOSIXErrorDomain].contains(error.domain) else { return nil }

        let cause = (error.userInfo[NSUnderlyingErrorKey] as? any Error).map { $0 as NSError } ?? error
        let isSystemError = cause.domain == NSPOSIXErrorDomain
        let reason = isSystemError ? String(cString: strerror(Int32(cause.code))) : error.localizedDescription
        let path =
            error.userInfo[NSFilePathErrorKey] as? String ?? (error.userInfo[NSURLErrorKey] as? URL)?.path
        return path.map { "\($0): \(reason)" } ?? reason
    }

    /// The text of any error, for users.
    package var readableDescription: String { foundationDescription ?? "\(self)" }
}

extension DecodingError {
    fileprivate var plainDescription: String {
        switch self {
        case .keyNotFound(let key, _):
            return "the JSON lacks the key “\(key.stringValue)”"
        case .typeMismatch(_, let context), .valueNotFound(_, let context), .dataCorrupted(let context):
            guard let key = context.codingPath.last else { return "the text is not the expected JSON" }
            return "the JSON has an unexpected value at “\(key.stringValue)”"
        @unknown default:
            return "the JSON cannot be read"
        }
    }
}
