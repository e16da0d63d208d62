package import JOSE
internal import TrustStore

/// The rules for the metadata of an API key. Metadata that passes them is read back unchanged.
package enum APIKeyMetadata {
    /// Released clients read 32 levels, and a response wraps the metadata in three of them.
    package static let depthMax: Int = 29

    /// The stored form of a key's metadata. It is nil for an empty object.
    package static func encoded(_ metadata: JSONObject?) throws(JSONFieldError) -> [UInt8]? {
        guard let metadata, !metadata.isEmpty else { return nil }
        let bytes: [UInt8] = JSON.object(metadata).encoded()
        guard bytes.count <= StoredAPIKey.metadataBytesMax else {
            throw JSONFieldError(field: "metadata", "must be at most \(StoredAPIKey.metadataBytesMax) bytes of JSON")
        }
        if let flaw: String = RoundedIntegers.flaw(in: .object(metadata)) {
            throw JSONFieldError(field: "metadata", flaw)
        }
        try check(.object(metadata), depth: 1)
        // The encoder's buffer is usually much larger than the text, and the state keeps it.
        return bytes.map(\.self)
    }

    private static func check(_ value: JSON, depth: Int) throws(JSONFieldError) {
        guard let children: [JSON] = value.arrayValue ?? value.objectValue?.members.map(\.value) else { return }
        guard depth <= depthMax else {
            throw JSONFieldError(field: "metadata", "must not be nested more than \(depthMax) levels deep")
        }
        for child in children { try check(child, depth: depth + 1) }
    }
}
