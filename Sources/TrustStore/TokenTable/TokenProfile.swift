import Raft

/// The values that many stored tokens have in common: scopes, audiences, creator, role and the principals of the trace.
/// A record consists of a profile and of the bytes that `pack` returns.
///
/// Each field of a record must be in either `init` and `identity`, or `pack` and `unpack`. `TokenTableTests` checks that.
final class TokenProfile: Sendable {
    /// Has only the shared values, so that a record can never get another value of the profile's first record.
    let template: NamedTokenRecord

    init(_ record: NamedTokenRecord) {
        var shared = NamedTokenRecord()
        shared.token.scopes = record.scopes
        shared.token.audiences = record.audiences
        shared.token.keyID = record.keyID
        shared.createdBy = record.createdBy
        shared.roleID = record.roleID
        shared.trace = record.trace
        if let key: StoredAPIKey = record.apiKey {
            var sharedKey = StoredAPIKey()
            sharedKey.prefix = key.prefix
            sharedKey.isSHA512 = key.isSHA512
            sharedKey.holds = key.holds
            sharedKey.awaitsCurrentSecret = key.awaitsCurrentSecret
            sharedKey.isComplete = key.isComplete
            shared.token.apiKey = sharedKey
        }
        template = shared
    }

    /// Equal for records that can have the same profile. It consists of bytes, because Swift treats different Unicode
    /// normalizations of a string as equal.
    static func identity(of record: NamedTokenRecord) -> [UInt8] {
        var writer = PackedWriter()
        writer.texts(record.scopes)
        writer.texts(record.audiences)
        writer.text(record.keyID)
        writer.text(record.createdBy)
        writer.text(record.roleID)
        writer.texts(record.trace.steps.map(\.principal))
        guard let key: StoredAPIKey = record.apiKey else { return writer.bytes }
        writer.text(key.prefix)
        writer.number(key.isSHA512 ? 1 : 0)
        writer.number(key.awaitsCurrentSecret ? 1 : 0)
        writer.number(key.isComplete ? 1 : 0)
        writer.optionalBlob(key.disabled.map { RecordEncoder.encode($0) })
        return writer.bytes
    }

    /// The creation time and the ID come first, because indexes compare them.
    ///
    /// A time is combined by XOR with a time that it is usually close to. The result is small, and takes few bytes.
    static func pack(_ record: NamedTokenRecord) -> [UInt8] {
        var writer = PackedWriter()
        writer.number(record.createdAt)
        writer.text(record.id)
        writer.text(record.name)
        writer.text(record.subject)
        writer.number(record.issuedAt ^ record.createdAt)
        writer.number(record.expiresAt ^ StoredAPIKey.neverExpiresAt)
        writer.number(record.statusIndex)
        writer.day(record.lastUsedOn)
        writer.text(record.certificateFingerprint)
        writer.optionalBlob(record.originClaims)
        for step in record.trace.steps {
            writer.number(step.index.rawValue)
            writer.number(step.seconds ^ record.createdAt)
        }
        guard let key: StoredAPIKey = record.apiKey else { return writer.bytes }
        writer.hash(key.hash)
        writer.text(key.lastFour)
        writer.optionalBlob(key.metadata)
        writer.number(key.previousSecrets.count)
        for secret in key.previousSecrets {
            writer.hash(secret.hash)
            writer.number(secret.expiresAt)
            writer.text(secret.lastFour)
            writer.day(secret.lastUsedOn)
        }
        return writer.bytes
    }

    func unpack(_ reader: inout PackedReader) -> NamedTokenRecord {
        var record: NamedTokenRecord = template
        let createdAt: Int64 = reader.number()
        record.createdAt = createdAt
        // `pack` always writes these three strings, so the defaults are never used.
        record.token.id = reader.text() ?? ""
        record.token.name = reader.text() ?? ""
        record.token.subject = reader.text() ?? ""
        record.token.issuedAt = reader.number() ^ createdAt
        record.token.expiresAt = reader.number() ^ StoredAPIKey.neverExpiresAt
        record.statusIndex = reader.number()
        record.lastUsedOn = reader.day()
        record.token.certificateFingerprint = reader.text()
        record.token.originClaims = reader.blob().map(Array.init)
        record.trace.redate { _ in
            let index = LogIndex(UInt64(truncatingIfNeeded: reader.number()))
            let seconds: Int64 = reader.number() ^ createdAt
            return (index, seconds)
        }
        guard var key: StoredAPIKey = record.token.apiKey.take() else { return record }
        key.hash = reader.hash()
        key.lastFour = reader.text()
        key.metadata = reader.blob().map(Array.init)
        key.previousSecrets = (0..<reader.number()).map { _ in
            .init(hash: reader.hash(), expiresAt: reader.number(), lastFour: reader.text(), lastUsedOn: reader.day())
        }
        record.token.apiKey = key
        return record
    }
}
