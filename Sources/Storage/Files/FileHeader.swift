import Raft

/// The table that says what a file is, read before anything else in it.
enum FileHeader {
    static let table = "store"
    /// The layout of every new file.
    static let format = 4
    /// That of a state from its first bundle on (`BundleTable`).
    static let formatWithBundles = 5
    static let stateFormats = format...formatWithBundles
    /// That of an audit archive from its first `PackedUseReport` on.
    static let formatWithPackedReports: Int = 5
    static let archiveFormats: ClosedRange<Int> = format...formatWithPackedReports

    static func write(_ db: Database, _ fields: [String: String]) throws {
        try db.execute("CREATE TABLE \(table) (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID")
        let insert = "INSERT INTO \(table) (name, value) VALUES (?, ?)"
        try db.execute(insert, [.string("format"), .string(String(format))])
        for name in fields.keys.sorted() { try db.execute(insert, [.string(name), .string(fields[name])]) }
    }

    /// - Throws: `unsupportedVersion` before any other field is looked at.
    static func read(_ db: Database, file: String, formats: ClosedRange<Int> = format...format) throws -> [String: String] {
        var fields: [String: String] = [:]
        for row in try db.rows("SELECT name, value FROM \(table)") {
            guard let name = row.text(0), let value = row.text(1) else {
                throw StorageError.corrupt(file: file, index: nil, what: "its header is unreadable")
            }
            fields[name] = value
        }
        guard let found = fields["format"] else {
            throw StorageError.corrupt(file: file, index: nil, what: "its header has no format version")
        }
        guard formats.contains(where: { String($0) == found }) else {
            throw StorageError.unsupportedVersion(file: file, found: found, supported: formats.upperBound)
        }
        return fields
    }

    static func checkState(_ db: Database, clusterID: String, file: String) throws {
        try check(read(db, file: file, formats: stateFormats), clusterID: clusterID, file: file)
    }

    static func hasBundles(_ db: Database) throws -> Bool {
        try db.firstRow("SELECT value FROM \(table) WHERE name = 'format'")?.text(0) == String(formatWithBundles)
    }

    static func noteBundles(_ db: Database) throws { try setFormat(formatWithBundles, db) }

    static func setFormat(_ format: Int, _ db: Database) throws {
        try db.execute("UPDATE \(table) SET value = ? WHERE name = 'format'", [.string(String(format))])
    }

    static func check(_ fields: [String: String], clusterID: String, file: String) throws {
        let found = fields["cluster_id"] ?? ""
        guard found == clusterID else {
            throw StorageError.wrongCluster(file: file, expected: clusterID, found: found)
        }
    }

    static func check(_ fields: [String: String], _ identity: StoreIdentity, file: String) throws {
        try check(fields, clusterID: identity.clusterID, file: file)
        let found = fields["member_id"] ?? ""
        guard found == identity.memberID.description else {
            throw StorageError.wrongMember(file: file, expected: identity.memberID.description, found: found)
        }
    }
}
