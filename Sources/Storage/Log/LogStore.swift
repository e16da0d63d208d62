package import Raft

/// The log and the hard state of one member, in one SQLite file (`log.db`).
///
/// What `perform` has returned from is on the disk: one transaction per call at most, however many operations it is given, and
/// then a sync of the journal, or of the WAL and the mark. Not thread-safe; the storage thread owns it.
package final class LogStore {
    /// From so many bytes on, the WAL is worth moving into the file: some four thousand small entries, or a thousand
    /// transactions. It is then written over from its beginning, and a sync has no growth of the file to record.
    package static let checkpointBytes = 4 << 20
    /// Entries below the base that are deleted at a time.
    package static let purgeMax = 10_000

    let file: SQLiteFile
    private let acknowledged: Acknowledgements
    private(set) var base: StoredBase
    private var tail: LogTail
    /// What opening learnt; dropped at the first change.
    private var scan: LogScan?
    package private(set) var hardState: HardState
    /// The log lacks what this member acknowledged; the mark stays until that is back.
    package private(set) var isRecovering: Bool
    /// What opening found damaged, and what was done about it; for the operator.
    package private(set) var damage: String?
    private var bytesSinceCheckpoint = 0
    private var sizeMarks: LogSizeMarks
    /// Operations up to this one are in the log, and their caller does not know: journal or mark, which come after them, found no
    /// space. Kept until a call with that very one has succeeded.
    private var untoldThrough: UInt64?
    private var hasGarbage = true
    private var headroomBytes: UInt64 = 0

    package var lastPosition: LogPosition { tail.position }
    package var lastIndex: LogIndex { tail.position.index }
    /// The chain at `lastIndex`: the head of the audit record.
    package var lastChain: [UInt8] { tail.chain }
    package var basePosition: LogPosition { base.tail.position }
    package var mark: AckMark? { acknowledged.mark }

    /// An entry that has at least this many bytes of payload after it, and not many more. Nil if the log is too small.
    package func index(followedBy byteCount: Int) -> LogIndex? { sizeMarks.index(followedBy: byteCount) }

    private init(file: SQLiteFile, acknowledged: Acknowledgements, base: StoredBase, scan: LogScan, hardState: HardState) throws(StorageError) {
        self.file = file
        self.acknowledged = acknowledged
        self.base = base
        self.scan = scan
        self.hardState = hardState
        tail = scan.tail
        sizeMarks = scan.sizeMarks
        isRecovering = false
        if let mark { isRecovering = try !holds(mark.position) }
        try acknowledgeTail()
    }

    /// A new log. A founder gives its first entries here, so that a log without them never exists; a
    /// joiner gives none.
    ///
    /// - Parameter start: what the first entry follows; the applied state that a backup held.
    package static func create(
        path: String, identity: StoreIdentity, after start: AppliedPoint = .start, entries: [Entry] = [],
        hardState: HardState = HardState()
    ) throws(StorageError) -> LogStore {
        _ = try SQLiteFile.create(path: path, durability: .full) { db in
            try LogSchema.create(db, identity)
            var tail = LogTail(position: start.position, chain: start.chain)
            try LogSchema.put(db, StoredBase(tail: tail, configuration: start.configuration))
            let insertion = try db.repeated(LogSchema.insertion)
            for entry in entries { try append(insertion, entry, to: &tail) }
            try LogSchema.put(db, hardState)
        }.close()
        return try open(path: path, identity: identity)
    }

    package static func markPath(_ path: String) -> String { path + ".mark" }
    package static func journalPath(_ path: String) -> String { path + ".journal" }

    /// Reads and checks the whole log, one entry at a time.
    ///
    /// What a power cut took, or what version 0.2.0 wrote only to the journal, is put back from the journal.
    /// With an ack mark beside it, damage after the marked entry is cut off, because nobody was ever told of what
    /// was there. Damage at or before it leaves a log that ends before it, which makes the member recover
    /// (docs/consensus.md §10), unless `applied`, the sound applied state, covers the damage: then the log begins
    /// there. Without a mark any damage is refused, and named with its index.
    package static func open(
        path: String, identity: StoreIdentity, applied: AppliedPoint? = nil, isSpaceShort: Bool = false
    ) throws(StorageError) -> LogStore {
        try open(path: path, identity: identity, applied: applied, isSpaceShort: isSpaceShort, checked: nil)
    }

    /// - Parameter checked: a walk through this file from its base, since which nothing was written to it.
    static func open(
        path: String, identity: StoreIdentity, applied: AppliedPoint?, isSpaceShort: Bool, checked: LogScan?
    ) throws(StorageError) -> LogStore {
        // Synced by `acknowledgeTail`.
        let file = try SQLiteFile.open(path: path, durability: .normal, retainsWAL: true)
        // Before anything is read that a vote or an acknowledgement will stand on.
        try file.read { try FileHeader.check(FileHeader.read($0, file: path), identity, file: path) }
        try file.settle()
        let acknowledged = try Acknowledgements(logPath: path, isSpaceShort: isSpaceShort)
        // A checkpoint syncs; it must not happen between writing an entry and acknowledging it.
        file.checkpointsAfterWrites = false
        // What is deleted here stays in the archive, so nothing is hidden by writing zeros over it.
        try file.read { try $0.execute("PRAGMA secure_delete = FAST") }
        let (base, scan, damage) = try walk(file, acknowledged, applied, checked)
        let hardState = try Self.hardState(file, acknowledged.hardState)
        let store = try LogStore(file: file, acknowledged: acknowledged, base: base, scan: scan, hardState: hardState)
        store.damage = damage.map { "\($0); \(store.remedy(applied))" }
        return store
    }

    private func remedy(_ applied: AppliedPoint?) -> String {
        if isRecovering { return "this member will fetch the entries it had acknowledged from other members, and does not vote until then" }
        if base.tail.position == applied?.position { return "the applied state already includes those entries, so the log now starts after them" }
        return "the damaged entries were never acknowledged, so they were discarded"
    }

    private static func walk(
        _ file: SQLiteFile, _ acknowledged: Acknowledgements, _ applied: AppliedPoint?, _ checked: LogScan?
    ) throws(StorageError) -> (StoredBase, LogScan, String?) {
        let (path, mark) = (file.path, acknowledged.mark)
        let (base, scan, damage) = try file.read { db in
            let base = try LogSchema.base(db, file: path)
            var scan = checked ?? LogScan(file: path, after: base.tail)
            if let damage = try scan.walkToDamage(db) { return (base, scan, Optional(damage)) }
            try putBack(acknowledged.entriesLost(after: scan.tail), after: scan.tail, in: db)
            let damage = try scan.walkToDamage(db)
            return (base, scan, damage)
        }
        let end = scan.tail.position.index
        if let applied, end < applied.position.index, damage != nil || mark != nil, end >= base.tail.position.index {
            let (newBase, kept) = try rebase(file, on: applied, acknowledged)
            return (newBase, kept, damage.map(named) ?? "\(path) ends at entry \(end)")
        }
        guard let damage else { return (base, scan, nil) }
        guard mark != nil else { throw damage }
        try file.write { try LogSchema.truncate($0, from: end.next) }
        return (base, scan, named(damage))
    }

    private static func putBack(_ entries: [Entry], after tail: LogTail, in db: Database) throws {
        guard !entries.isEmpty else { return }
        var tail = tail
        try db.transaction(writes: true) {
            let insertion = try db.repeated(LogSchema.insertion)
            for entry in entries { try append(insertion, entry, to: &tail) }
        }
    }

    private static func named(_ damage: StorageError) -> String {
        guard case .corrupt(let file, let index?, let what) = damage else { return "\(damage)" }
        return "\(file) is damaged at entry \(index): \(what)"
    }

    /// The applied state holds all that the damaged part says, so the log can do without that part. What follows
    /// the applied entry is kept if it is whole, here or in the journal.
    private static func rebase(
        _ file: SQLiteFile, on applied: AppliedPoint, _ acknowledged: Acknowledgements
    ) throws(StorageError) -> (StoredBase, LogScan) {
        let path = file.path
        let base = StoredBase(
            tail: LogTail(position: applied.position, chain: applied.chain), configuration: applied.configuration)
        var kept = LogScan(file: path, after: base.tail)
        try file.read { db in
            _ = try kept.walkToDamage(db)
        }
        let end = kept.tail.position.index
        try file.write { db in
            try LogSchema.truncate(db, from: end.next)
            try LogSchema.put(db, base)
        }
        try file.read { db in
            try putBack(acknowledged.entriesLost(after: kept.tail), after: kept.tail, in: db)
            try kept.walk(db)
        }
        return (base, kept)
    }

    /// The newer of the log's and the mark's: each is written before anything that relies on it is said.
    private static func hardState(
        _ file: SQLiteFile, _ marked: HardState?
    ) throws(StorageError) -> HardState {
        let path = file.path
        guard let marked else { return try file.read { try LogSchema.hardState($0, file: path) } }
        // An unreadable row is no loss: the mark is written after every change of it, before anything is promised.
        let stored = try file.read { db in try? LogSchema.hardState(db, file: path) }
        if let stored, stored.term > marked.term || (stored.term == marked.term && stored.vote != nil) { return stored }
        if stored != marked { try file.write { try LogSchema.put($0, marked) } }
        return marked
    }

    /// What the core starts from: everything above `applied`, and up to `window` entries and
    /// `windowBytes` of payload below it.
    package func recover(
        applied: LogIndex, window: Int, windowBytes: Int = .max
    ) throws(StorageError) -> RestoredState {
        let path = file.path
        let known = scan
        let last = lastIndex
        let base = base
        var restored = RestoredState()
        restored.hardState = hardState
        restored.applied = applied
        restored.base = base.tail.position
        restored.baseConfiguration = base.configuration
        restored.mark = mark.flatMap { $0.position == .zero ? nil : $0 }
        try file.read { db in
            var whole = known ?? LogScan(file: path, after: base.tail)
            if known == nil { try whole.walk(db) }
            restored.termRuns = whole.termRuns
            restored.configurations = whole.configurations
            let first = try LogSchema.windowStart(
                db, below: min(applied, last), entriesMax: max(1, window), bytesMax: windowBytes)
            restored.entries = try Self.entries(
                db, file: path, from: max(first, base.tail.position.index.next), through: last, bytesMax: .max)
        }
        return restored
    }

    /// Makes all of `operations` durable, in their order, as one transaction. After an error none of them can be relied on.
    /// After `diskFull` they may be given again, in one call or in several, also with later ones; after any other error no call
    /// ever succeeds again on this object.
    ///
    /// - Parameter installing: where the snapshot stands that an `install` among the operations puts in place.
    package func perform(
        _ operations: [StorageOperation], installing: AppliedPoint? = nil
    ) throws(StorageError) {
        try file.checkUsable()
        var news = operations
        if let untoldThrough {
            try acknowledgeTail()
            news.removeAll { $0.id <= untoldThrough }
        }
        if let last = news.last {
            if !news.contains(where: \.isEssential) { try file.keepHeadroom(headroomBytes, writeBytes: estimatedBytes(of: news)) }
            let appended = entriesForJournal(news)
            try write(news, installing: installing)
            untoldThrough = last.id
            if try appended.map(acknowledgeByJournal) != true { try acknowledgeTail() }
        }
        if operations.last?.id == untoldThrough { untoldThrough = nil }
    }

    /// Keeps this much space allocated at the end of the WAL for essential operations, such as votes. From now on, other
    /// operations fail with `diskFull` if they would use that space.
    package func keepHeadroom(_ byteCount: UInt64) {
        headroomBytes = byteCount
        // If the disk is full, the next write reports it.
        try? file.keepHeadroom(byteCount, writeBytes: 0)
    }

    /// Twice the size of the rows, because pages are not filled completely.
    private func estimatedBytes(of operations: [StorageOperation]) -> UInt64 {
        var bytes = Self.pageBytes
        for operation in operations {
            for entry in operation.entries { bytes += entry.payload.count + LogSchema.rowBytes }
        }
        return UInt64(2 * bytes)
    }

    /// One transaction, and not synced.
    private func write(_ operations: [StorageOperation], installing: AppliedPoint?) throws(StorageError) {
        var newTail = tail
        var newHardState = hardState
        var bytes = 0
        let path = file.path
        var newBase = base
        var newMarks: LogSizeMarks = sizeMarks
        let cuts = Self.laterCuts(operations)
        try file.write { db in
            let insertion = try db.repeated(LogSchema.insertion)
            for (operation, cut) in zip(operations, cuts) {
                if let snapshot = operation.install {
                    guard let point = installing, point.position == snapshot.position else {
                        throw StorageError.outOfOrder(expected: newTail.position.index.next, found: snapshot.position.index)
                    }
                    try LogSchema.clear(db)
                    newMarks = LogSizeMarks()
                    newTail = LogTail(position: point.position, chain: point.chain)
                    newBase = StoredBase(tail: newTail, configuration: point.configuration)
                    try LogSchema.put(db, newBase)
                }
                if let first = operation.truncateFrom, first <= newTail.position.index {
                    try LogSchema.truncate(db, from: first)
                    newMarks.truncate(from: first)
                    newTail = try LogSchema.tail(db, at: first.previous, file: path)
                }
                for entry in operation.entries where entry.index < cut {
                    try Self.append(insertion, entry, to: &newTail)
                    newMarks.add(entry)
                    bytes += entry.payload.count + LogSchema.rowBytes
                }
                if let state = operation.hardState {
                    try LogSchema.put(db, state)
                    newHardState = state
                    bytes += LogSchema.rowBytes
                }
                if let base = operation.base {
                    newBase = StoredBase(
                        tail: try LogSchema.tail(db, at: base.position.index, file: path), configuration: base.configuration)
                    try LogSchema.put(db, newBase)
                    newMarks.compact(through: base.position.index)
                }
            }
        }
        sizeMarks = newMarks
        if newBase != base { hasGarbage = true }
        base = newBase
        tail = newTail
        hardState = newHardState
        scan = nil
        bytesSinceCheckpoint += bytes + Self.pageBytes
    }

    /// Nil unless they only append, and the journal may stand for the mark.
    private func entriesForJournal(_ operations: [StorageOperation]) -> [Entry]? {
        let onlyAppend = operations.allSatisfy { $0.hardState == nil && $0.truncateFrom == nil && $0.base == nil && $0.install == nil }
        guard onlyAppend, !isRecovering else { return nil }
        return operations.flatMap(\.entries)
    }

    /// False when it does not take them.
    private func acknowledgeByJournal(_ entries: [Entry]) throws(StorageError) -> Bool {
        try file.failing { () throws(StorageError) in try acknowledged.keep(entries, through: tail, in: hardState.term) }
    }

    /// For each operation, from where on a later one removes what it appends. That is not written at all: what a member on a
    /// full disk lets go of must not take space first.
    private static func laterCuts(_ operations: [StorageOperation]) -> [LogIndex] {
        var cuts: [LogIndex] = []
        var cut = LogIndex.max.next
        for operation in operations.reversed() {
            cuts.append(cut)
            cut = min(cut, operation.truncateFrom ?? cut)
        }
        return cuts.reversed()
    }

    /// The log's sync and then the mark's, before anybody is told (docs/consensus.md §2). While this member recovers, the mark goes
    /// on saying what it owes.
    private func acknowledgeTail() throws(StorageError) {
        if isRecovering, let mark {
            let isMet = mark.isMet(holdsPosition: try holds(mark.position), lastTerm: tail.position.term)
            isRecovering = !isMet
        }
        let owed = isRecovering ? mark : nil
        let next = owed ?? mark?.moved(to: tail.position, in: hardState.term) ?? AckMark(position: tail.position, term: hardState.term)
        try file.syncCommits()
        try file.failing { () throws(StorageError) in try acknowledged.write(next, hardState) }
    }

    private func holds(_ position: LogPosition) throws(StorageError) -> Bool {
        if position.index <= base.tail.position.index { return true }
        guard position.index <= lastIndex else { return false }
        let path = file.path
        return try file.read { try LogSchema.tail($0, at: position.index, file: path).position == position }
    }

    /// To be called when nothing waits: deletes a bounded number of entries below the base, and none that the audit archive
    /// lacks. False when none of those are left.
    ///
    /// - Parameter archived: the archive holds the entries up to here.
    package func purge(archived: LogIndex) throws(StorageError) -> Bool {
        let index = min(base.tail.position.index, archived)
        guard hasGarbage, index > .zero else { return false }
        var count = 0
        try file.keepHeadroom(headroomBytes, writeBytes: 0)
        try file.write { count = try LogSchema.purge($0, through: index, countMax: Self.purgeMax) }
        bytesSinceCheckpoint += count * LogSchema.rowBytes
        let isMoreLeft = count == Self.purgeMax
        hasGarbage = isMoreLeft || index < base.tail.position.index
        return isMoreLeft
    }

    /// To be called when nothing waits for an acknowledgement. Does nothing while the WAL is small.
    package func checkpointIfDue() throws(StorageError) {
        guard bytesSinceCheckpoint >= Self.checkpointBytes else { return }
        try file.checkpoint()
        bytesSinceCheckpoint = 0
    }

    /// Entries that are no longer in memory, contiguous from `first`: at least one if it exists, and
    /// no more than fit `bytesMax` of payload. Each is checked against its hash again.
    package func entries(
        from first: LogIndex, through last: LogIndex, bytesMax: Int
    ) throws(StorageError) -> [Entry] {
        let path = file.path
        let end = min(last, lastIndex)
        guard first > base.tail.position.index, first <= end else { return [] }
        return try file.read { try Self.entries($0, file: path, from: first, through: end, bytesMax: bytesMax) }
    }

    /// The chain up to and including `index`; nil beyond the end.
    package func chain(at index: LogIndex) throws(StorageError) -> [UInt8]? {
        if index == lastIndex { return lastChain }
        guard index < lastIndex, index >= base.tail.position.index else { return nil }
        let path = file.path
        return try file.read { try LogSchema.tail($0, at: index, file: path).chain }
    }

    /// Leaves files that need no journal, if the disk lets it.
    package func close() throws(StorageError) {
        if acknowledged.reliesOnJournal { try? acknowledgeTail() }
        try file.close()
    }

    // MARK: - Inside a transaction

    /// Each transaction writes the last page again, however little it adds to it.
    private static let pageBytes = 4_096

    private static func append(_ insertion: Cursor, _ entry: Entry, to tail: inout LogTail) throws {
        try tail.advance(past: entry)
        try insertion.execute(LogSchema.values(entry, chain: tail.chain))
    }

    private static func entries(
        _ db: Database, file: String, from first: LogIndex, through last: LogIndex, bytesMax: Int
    ) throws -> [Entry] {
        guard first <= last else { return [] }
        var walk = LogScan(file: file, after: try LogSchema.tail(db, at: first.previous, file: file))
        var entries: [Entry] = []
        var bytes = 0
        let rows = try LogSchema.cursor(db, from: first, through: last)
        while let row = try rows.next() {
            let entry = try walk.take(row)
            bytes += entry.payload.count
            if bytes > bytesMax && !entries.isEmpty { return entries }
            entries.append(entry)
        }
        guard walk.tail.position.index == last else {
            throw StorageError.corrupt(file: file, index: walk.tail.position.index.next, what: "the entry is missing")
        }
        return entries
    }
}
