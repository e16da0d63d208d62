import Raft
import TrustStore

/// Writes rows of one collection into its bundles, within one transaction. Which rows lie together does not depend on where
/// transactions end, so members that have applied the same have the same bundles.
///
/// A damaged bundle is left as it is, for a scrub or a start to find.
final class BundleWriter {
    /// One bundle while it is changed.
    private final class Draft {
        let origins: Range<LogIndex>
        /// Nil where there is none that could be read.
        var bundle: RowBundle?
        var isNew = false
        var isChanged = false

        init(origins: Range<LogIndex>, bundle: RowBundle?) {
            self.origins = origins
            self.bundle = bundle
        }
    }

    /// Rows come at one end and mostly go at the other.
    private static let draftsMax = 2

    private let table: BundleTable
    private let db: Database
    /// No two have an origin in common.
    private var drafts: [Draft] = []
    /// Of the last row that was added.
    private var newestOrigin: LogIndex?

    init(_ collection: StateCollection, in db: Database) throws {
        if try BundleTable(of: collection, in: db) == nil { try BundleTable.createAll(db) }
        table = BundleTable(collection)
        self.db = db
    }

    /// A row that the entry at `origin` makes; no earlier than any before. Those of one entry stay together.
    func add(key: Span<UInt8>, value: Span<UInt8>, origin: LogIndex) throws {
        var draft = try draft(for: origin)
        if draft.bundle == nil || (draft.bundle?.isFull == true && origin != newestOrigin) {
            try close { $0 === draft }
            draft = Draft(origins: origin..<draft.origins.upperBound, bundle: RowBundle())
            draft.isNew = true
            drafts.append(draft)
        }
        draft.bundle?.append(key: key, value: value)
        draft.isChanged = true
        newestOrigin = origin
    }

    /// Nil removes. False, and nothing has happened, when the row lies in no bundle.
    func change(key: Span<UInt8>, to value: Span<UInt8>?, origin: LogIndex) throws -> Bool {
        let draft = try draft(for: origin)
        guard draft.bundle?.change(key: key, to: value) == true else { return false }
        draft.isChanged = true
        // The origins of one that goes belong to the one before.
        if draft.bundle?.isEmpty == true {
            try close { $0 === draft || $0.origins.upperBound == draft.origins.lowerBound }
        }
        return true
    }

    /// Before the transaction ends.
    func finish() throws { try close { _ in true } }

    private func draft(for origin: LogIndex) throws -> Draft {
        if let draft = drafts.first(where: { $0.origins.contains(origin) }) { return draft }
        // The table must know of it to say where the one before ends.
        for draft in drafts where draft.isNew { try save(draft) }
        if drafts.count == Self.draftsMax {
            let oldest = drafts.map(\.origins.lowerBound).min()
            try close { $0.origins.lowerBound == oldest }
        }
        let (origins, bundle) = try table.find(origin, in: db)
        let draft = Draft(origins: origins, bundle: bundle)
        drafts.append(draft)
        return draft
    }

    private func close(where isMeant: (Draft) -> Bool) throws {
        for draft in drafts where isMeant(draft) { try save(draft) }
        drafts.removeAll(where: isMeant)
    }

    private func save(_ draft: Draft) throws {
        guard draft.isChanged, let bundle = draft.bundle else { return }
        if !bundle.isEmpty {
            try table.put(bundle, at: draft.origins.lowerBound, isNew: draft.isNew, in: db)
        } else if !draft.isNew {
            try table.remove(at: draft.origins.lowerBound, in: db)
        }
        (draft.isNew, draft.isChanged) = (false, false)
    }
}
