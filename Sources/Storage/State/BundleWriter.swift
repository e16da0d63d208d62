import Raft
import TrustStore

/// Writes rows of one collection to its bundles, within one transaction. The grouping of rows does not depend on
/// transaction boundaries, so members that have applied the same entries have the same bundles.
///
/// The *origin* of a row is the index of the entry that created it. Each bundle holds the rows of a range of origins.
///
/// A damaged bundle is left unchanged, so that a scrub or the next startup detects it.
final class BundleWriter {
    /// A bundle that is being modified.
    private final class Draft {
        let origins: Range<LogIndex>
        /// Nil if the bundle does not exist or cannot be read.
        var bundle: RowBundle?
        /// True while the table has no row for this bundle.
        var isNew = false
        var isChanged = false

        init(origins: Range<LogIndex>, bundle: RowBundle?) {
            self.origins = origins
            self.bundle = bundle
        }
    }

    /// Rows are added at the newest end and mostly removed at the oldest end.
    private static let draftsMax = 2

    private let table: BundleTable
    private let db: Database
    /// The origin ranges of the drafts do not overlap.
    private var drafts: [Draft] = []
    /// The origin of the last row that was added.
    private var newestOrigin: LogIndex?

    init(_ collection: StateCollection, in db: Database) throws {
        if try BundleTable(of: collection, in: db) == nil { try BundleTable.createAll(db) }
        table = BundleTable(collection)
        self.db = db
    }

    /// Adds a row that the entry at `origin` creates. Origins must not decrease. The rows of one entry stay in one
    /// bundle.
    func add(key: Span<UInt8>, value: Span<UInt8>, origin: LogIndex) throws {
        var draft = try draft(for: origin)
        let isFullForThisEntry = draft.bundle?.isFull == true && origin != newestOrigin
        if draft.bundle == nil || isFullForThisEntry {
            try close { $0 === draft }
            draft = Draft(origins: origin..<draft.origins.upperBound, bundle: RowBundle())
            draft.isNew = true
            drafts.append(draft)
        }
        draft.bundle?.append(key: key, value: value)
        draft.isChanged = true
        newestOrigin = origin
    }

    /// A nil value removes the row. Changes nothing and returns false if the row is not in a bundle.
    func change(key: Span<UInt8>, to value: Span<UInt8>?, origin: LogIndex) throws -> Bool {
        let draft = try draft(for: origin)
        let isInBundle = draft.bundle?.change(key: key, to: value) == true
        guard isInBundle else { return false }
        draft.isChanged = true
        // The origin range of a removed bundle passes to the preceding bundle.
        if draft.bundle?.isEmpty == true {
            try close { $0 === draft || $0.origins.upperBound == draft.origins.lowerBound }
        }
        return true
    }

    /// Call this before the transaction ends.
    func finish() throws { try close { _ in true } }

    /// Returns the draft that covers this origin, and loads it from the table if necessary.
    private func draft(for origin: LogIndex) throws -> Draft {
        if let draft = drafts.first(where: { $0.origins.contains(origin) }) { return draft }
        // Save new bundles first, because the table needs them to determine where the preceding bundle ends.
        for draft in drafts where draft.isNew { try save(draft) }
        if drafts.count == Self.draftsMax {
            let oldest = drafts.map(\.origins.lowerBound).min()
            try close { $0.origins.lowerBound == oldest }
        }
        let slot: BundleTable.Slot = try table.find(origin, in: db)
        let draft = Draft(origins: slot.origins, bundle: slot.bundle)
        drafts.append(draft)
        return draft
    }

    /// Saves the matching drafts and drops them from memory.
    private func close(where shouldClose: (Draft) -> Bool) throws {
        for draft in drafts where shouldClose(draft) { try save(draft) }
        drafts.removeAll(where: shouldClose)
    }

    private func save(_ draft: Draft) throws {
        guard draft.isChanged, let bundle = draft.bundle else { return }
        if !bundle.isEmpty {
            try table.put(bundle, at: draft.origins.lowerBound, isNew: draft.isNew, in: db)
        } else if !draft.isNew {
            try table.remove(at: draft.origins.lowerBound, in: db)
        }
        draft.isNew = false
        draft.isChanged = false
    }
}
