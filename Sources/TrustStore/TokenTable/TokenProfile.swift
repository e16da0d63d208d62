import Raft

/// The values that many stored tokens have in common: scopes, audiences, creator, role and the principals of the trace.
/// A record consists of a profile and of the bytes that `pack` returns.
final class TokenProfile: Sendable {
    /// The first record with this profile. `unpack` replaces all of its other values.
    let template: NamedTokenRecord

    init(_ record: NamedTokenRecord) { template = record }

    /// Equal for records that can have the same profile. It consists of bytes, because Swift treats different Unicode
    /// normalizations of a string as equal.
    static func identity(of record: NamedTokenRecord) -> [UInt8] {
        var writer = PackedWriter()
        for list in [record.scopes, record.audiences, record.trace.steps.map(\.principal)] {
            writer.number(list?.count ?? -1)
            for text in list ?? [] { writer.text(text) }
        }
        for text in [record.keyID, record.createdBy, record.roleID, record.apiKey?.prefix] { writer.text(text) }
        writer.number(record.apiKey.map { $0.isSHA512 ? 2 : 1 } ?? 0)
        writer.optionalBlob(record.apiKey?.disabled.map { RecordEncoder.encode($0) })
        return writer.bytes
    }

    /// The creation time and the ID come first, because indexes compare them.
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
        record.token.id = reader.text() ?? ""
        record.token.name = reader.text() ?? ""
        record.token.subject = reader.text() ?? ""
        record.token.issuedAt = reader.number() ^ createdAt
        record.token.expiresAt = reader.number() ^ StoredAPIKey.neverExpiresAt
        record.statusIndex = reader.number()
        record.lastUsedOn = reader.day()
        record.token.certificateFingerprint = reader.text()
        record.token.originClaims = reader.blob().map(Array.init)
        record.trace.redate { _ in (LogIndex(UInt64(truncatingIfNeeded: reader.number())), reader.number() ^ createdAt)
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
