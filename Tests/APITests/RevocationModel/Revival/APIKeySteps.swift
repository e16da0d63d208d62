import JOSE
import Notation
import Testing

/// API keys are created and rotated in two clusters. The ledger's cluster imports old and new exports of both.
final class APIKeySteps: RevivalSteps {
    enum Step: CaseIterable {
        case create, rotate, endOverlap, export
        case createInSource, rotateInSource, endOverlapInSource, exportFromSource
        case importWhole, importInBatches, importOneLine, importWithUpdate
        case revoke, revokeSubject, disable, remove, rename
    }

    static let frequent: [Step] = [.rotateInSource, .exportFromSource] + repeatElement(.importOneLine, count: 10)
    static let reversible: [Step] = []

    private struct Key {
        let name: String
        let created: KeyKit.Key
        let isFromSource: Bool
    }

    private struct Export {
        let lines: [JSON]
        /// In an export of the source, the secrets that it had issued and no longer accepted.
        let ended: [RevivalLedger.Entry]
    }

    private let ledger: RevivalLedger
    private let source: KeyKit
    private let target: KeyKit
    private var keys: [Key] = []
    private var exports: [Export] = []
    /// The names of the secrets that the source has issued.
    private var sourceSecrets: Set<String> = []

    init(_ ledger: RevivalLedger, source: ServedMember) async throws {
        self.ledger = ledger
        self.source = KeyKit(served: source)
        target = KeyKit(served: ledger.caller.served)
        // The first imports then have a choice of exports that contradict each other.
        for _ in 0..<3 { _ = try await take(.createInSource) }
        for _ in 0..<3 {
            for key in keys { _ = try await rotate(key, in: self.source) }
            _ = try await take(.exportFromSource)
        }
    }

    func take(_ step: Step) async throws -> Bool {
        switch step {
        case .create, .createInSource:
            let isFromSource = step == .createInSource
            let name = "key\(keys.count)"
            let cluster = isFromSource ? source : target
            let created = try await cluster.create(["subject": .string(name)])
            keys.append(Key(name: name, created: created, isFromSource: isFromSource))
            add(created.secret, of: name, issuedBy: cluster)
            return true
        case .rotate: return try await rotate(storedKey(), in: target)
        case .rotateInSource: return try await rotate(sourceKey(), in: source)
        case .endOverlap: return try await edit(storedKey(), ["end_overlap": true], in: target)
        case .endOverlapInSource: return try await edit(sourceKey(), ["end_overlap": true], in: source)
        case .rename: return try await edit(storedKey(), ["name": "renamed"], in: target)
        case .disable: return try await edit(storedKey(), ["disabled": true], in: target)
        case .export: return try await export(from: target)
        case .exportFromSource: return try await export(from: source)
        case .importWhole, .importInBatches, .importOneLine, .importWithUpdate: return try await importExport(step)
        case .revoke, .revokeSubject, .remove: return try await revoke(step)
        }
    }

    private func sourceKey() -> Key? { ledger.pick(keys.filter(\.isFromSource), named: \.name) }

    private func storedKey() -> Key? {
        let owners = ledger.entries.filter { ledger.working.contains($0.name) }.map(\.owner)
        return ledger.pick(keys.filter { owners.contains($0.name) }, named: \.name)
    }

    private func rotate(_ key: Key?, in cluster: KeyKit) async throws -> Bool {
        guard let key, let overlap = ledger.pick([0, 3_600] as [Int64]) else { return false }
        let response = try await cluster.send(
            "POST", key.created.path + "/rotate", ["overlap_seconds": .integer(overlap)])
        guard let secret = response.metadata["token"]?.stringValue else { return false }
        add(secret, of: key.name, issuedBy: cluster)
        return true
    }

    private func add(_ secret: String, of key: String, issuedBy cluster: KeyKit) {
        let name = ledger.add(.token(secret), as: "secret", of: key)
        if cluster.served === source.served { sourceSecrets.insert(name) }
    }

    private func edit(_ key: Key?, _ body: JSON, in cluster: KeyKit) async throws -> Bool {
        guard let key else { return false }
        return try await cluster.send("PATCH", key.created.path, body).status == 200
    }

    /// A later rotation in the source does not help a revoked key.
    private func revoke(_ step: Step) async throws -> Bool {
        guard let key = storedKey() else { return false }
        let isRevoked =
            switch step {
            case .remove: try await ledger.succeeds("DELETE", key.created.path)
            case .revoke: try await ledger.succeeds("POST", "/1.0/revocations", ["token_id": .string(key.created.id)])
            default: try await ledger.succeeds("POST", "/1.0/revocations", ["subject": .string(key.name)])
            }
        if isRevoked { ledger.endedOwners.insert(key.name) }
        return isRevoked
    }

    // MARK: Exports and imports

    private func export(from cluster: KeyKit) async throws -> Bool {
        // The order of an export depends on the random IDs.
        let all = try await cluster.export().map { try JSON(parsing: $0) }
        let lines = keys.flatMap { key in all.filter { $0["subject"] == .string(key.name) } }
        guard !lines.isEmpty else { return false }
        var ended: [RevivalLedger.Entry] = []
        for entry in ledger.entries where cluster.served === source.served && sourceSecrets.contains(entry.name) {
            if case .token(let secret) = entry.secret, try await !source.works(secret) { ended.append(entry) }
        }
        ledger.details.append("+export\(exports.count)")
        exports.append(Export(lines: lines, ended: ended))
        return true
    }

    private func importExport(_ step: Step) async throws -> Bool {
        guard let position = ledger.pick(Array(exports.indices), named: { "export\($0)" }) else { return false }
        let export = exports[position]
        let order = export.lines.indices.shuffled(using: &ledger.caller.random)
        let batches: [[Int]] =
            switch step {
            case .importInBatches: order.map { [$0] }
            case .importOneLine: [[order[0]]]
            default: [Array(export.lines.indices)]
            }
        ledger.details.append("\(batches.map { $0.map { describe(export.lines[$0]) } })")
        var body: JSONObject = [:]
        // With `latest`, the operator confirms that no export is newer.
        let options = position == exports.count - 1 ? ["update", "latest"] : ["update"]
        if step == .importWithUpdate, let option = ledger.pick(options) { body[option] = true }
        var isImported = false
        for batch in batches {
            let lines = batch.map { export.lines[$0] }
            body["keys"] = .array(lines)
            var newSecrets: [RevivalLedger.Entry] = []
            for current in lines.filter({ $0["replaced"] == nil }).compactMap(entry(for:))
            where try await !ledger.accepts(current.secret) {
                newSecrets.append(current)
            }
            guard try await ledger.succeeds("POST", "/1.0/tokens/import", .object(body)) else { continue }
            isImported = true
            // With a key's current secret, the cluster learns which of its earlier secrets have ended.
            for current in newSecrets where try await ledger.accepts(current.secret) {
                ledger.end(export.ended.filter { $0.owner == current.owner }.map(\.name))
            }
        }
        return isImported
    }

    private func entry(for line: JSON) -> RevivalLedger.Entry? {
        ledger.entries.first { entry in
            guard case .token(let secret) = entry.secret else { return false }
            return KeyKit.entry(secret, subject: .null)["sha256"] == line["sha256"]
        }
    }

    private func describe(_ line: JSON) -> String {
        (entry(for: line)?.name ?? "") + (line["replaced"] == nil ? "" : " replaced")
    }
}
