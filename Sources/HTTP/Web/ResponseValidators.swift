package import HTTPTypes

/// The header fields with which a later request asks whether a response has changed (RFC 9110 §13.1).
package struct ResponseValidators: Sendable {
    /// The fields of the conditional request.
    package private(set) var conditions: HTTPFields = [:]

    /// Returns nil if the response has no validator that is sure to change with its content.
    package init?(of fields: HTTPFields) {
        // A file can change twice within one second (RFC 9110 §8.8.2.2). nginx derives its ETag from that time too.
        let wasJustModified: Bool = fields[.lastModified] != nil && fields[.lastModified] == fields[.date]
        if wasJustModified { return nil }
        conditions[.ifNoneMatch] = fields[.eTag]
        conditions[.ifModifiedSince] = fields[.lastModified]
        if conditions.isEmpty { return nil }
    }
}
