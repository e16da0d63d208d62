import ArgumentParser
import Bodies
import Commands
import EventLoop
import HTTP
import Intake
import JOSE

struct AuditCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "audit", abstract: "Read, verify and export the audit log.",
        subcommands: [List.self, Head.self, Follow.self, Verify.self, Export.self])
}

extension AuditCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "List the most recent audit log entries in chronological order.",
            discussion: """
                Example:
                  credence audit list --since 12h --kind revoke
                """)
        @OptionGroup var filter: AuditFilter
        @Option(help: "Maximum number of entries to show (1 to 100000).") var limit = 100
        @OptionGroup var connection: ConnectionOptions

        static let limitRange = 1...100_000

        func perform() async throws(CommandFailure) {
            guard Self.limitRange.contains(limit) else { throw .usage("--limit must be a number from 1 to \(Self.limitRange.upperBound)") }
            let query = try filter.query(now: WallClock.nowSeconds())
            var pages = AuditPages(remote: try connection.remote(), query: query + "&limit=1000")
            let head: AuditPages.Head? = try await pages.headIfPermitted()
            // Without a filter the newest are known by their index.
            if query.isEmpty, let head { pages.after = max(0, head.index - Int64(limit)) }
            var newest: [Body<AuditEntryFields>] = []
            var missing: MissingAuditEntries? = head?.missing
            var isCut: Bool = pages.after >= (missing?.firstStored ?? 1)
            while let page = try await pages.next() {
                missing = missing ?? MissingAuditEntries(page)
                newest += page.entries
                isCut = isCut || newest.count > limit
                newest.removeFirst(max(0, newest.count - limit))
            }
            let columns = connection.format.isTableOnTerminal ? ChangeText(entries: newest).columns : AuditTable.columns
            connection.format.show(newest, columns: columns)
            if let missing, try await periodMayInclude(missing, at: pages.remote) {
                let isFull: Bool = newest.count == limit
                missing.warn(after: isFull ? newest[0].index : 0)
            }
            if isCut { Terminal.error("Only the newest \(newest.count) entries are shown. Raise --limit to see more.") }
            if newest.isEmpty, filter.isOnlyAddress, try await pages.remote.get("/1.0/providers") != [] {
                throw .notFound("no entry has this address; a person is found only if they have signed in, and the provider has verified the address")
            }
            if newest.isEmpty, filter.actor != nil { Terminal.error("No entry has this actor. If it was renamed or deleted, try its ID or fingerprint.") }
        }

        /// False if the member has an entry that is newer than the missing ones, and older than `--since`.
        private func periodMayInclude(_ missing: MissingAuditEntries, at remote: Remote) async throws(CommandFailure) -> Bool {
            guard let since = filter.since, let last = missing.last else { return true }
            let start: Int64 = try AuditFilter.seconds(since, now: WallClock.nowSeconds())
            var following = AuditPages(remote: remote, query: "&limit=100")
            following.after = last
            guard let oldest: Int64 = try await following.next()?.entries.compactMap({ $0.time }).first else { return true }
            return start <= oldest
        }
    }

    struct Head: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Show the first and last index of a member's audit log, and its chain hash.",
            discussion: "All members have the same chain hash at the same index.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await connection.remote().get("/1.0/audit/head"))
        }
    }

    struct Follow: Verb {
        static let configuration = CommandConfiguration(abstract: "Stream new audit log entries, one per line, until interrupted.")
        @OptionGroup var filter: AuditFilter
        @Option(help: "Start after this index. Default: start with the next change.") var after: Int64?
        @OptionGroup var connection: ConnectionOptions

        private static let waitSeconds = 20

        func perform() async throws(CommandFailure) {
            let query = try filter.query(now: WallClock.nowSeconds())
            var pages = AuditPages(remote: try connection.remote(), query: query + "&wait=\(Self.waitSeconds)")
            let extent: AuditPages.Head = try await pages.head()
            pages.after = after ?? extent.index
            extent.missing.warn(after: pages.after)
            if let head = AuditTable.head(connection.format) { Terminal.out(head) }
            while true {
                for entry in try await pages.waitForMore().entries {
                    Terminal.outOrEnd(AuditTable.line(entry, connection.format))
                }
            }
        }
    }
}

/// Which entries are wanted.
struct AuditFilter: ParsableArguments {
    @Option(help: "Show only entries from this time on: today, yesterday, 2026-01-31, 2026-01-31T12:00:00Z, Unix seconds, or an age such as 12h.")
    var since: String?
    @Option(help: "Show only entries up to this time, in the same formats as --since. A date includes the whole day.") var until: String?
    @Option(help: "Show only changes by this actor: a subject, a person's address, or the name or fingerprint of a trusted certificate.") var actor: String?
    @Option(help: "Show only entries about this subject or person and their tokens, or about the certificate or CA with this name or fingerprint.") var subject: String?
    @Option(help: "Show only entries of this kind (revoke_token), or of all kinds that start with this word (revoke). Separate several with commas.") var kind: String?

    /// Each sign-in is an entry, so this filter finds something for every known person.
    var isOnlyAddress: Bool {
        let values: [String] = [since, until, actor, subject, kind].compactMap(\.self)
        return values.count == 1 && (actor ?? subject)?.contains("@") == true
    }

    /// - Parameter now: Unix seconds.
    func query(now: Int64) throws(CommandFailure) -> String {
        var query = ""
        if let since { query += "&since=\(try Self.seconds(since, now: now))" }
        if let until { query += "&until=\(try Self.seconds(until, now: now, isEnd: true))" }
        if let actor { query += "&actor=\(PercentEncoding.encode(actor))" }
        if let subject { query += "&subject=\(PercentEncoding.encode(subject))" }
        if let kind { query += "&kind=\(PercentEncoding.encode(kind))" }
        return query
    }

    /// Days are those of UTC, as all times here.
    ///
    /// - Parameter isEnd: of a day, its last second.
    static func seconds(_ text: String, now: Int64, isEnd: Bool = false) throws(CommandFailure) -> Int64 {
        isEnd ? try Moment.end(of: text, option: "--until", .past, now: now) : try Moment.start(of: text, option: "--since", .past, now: now)
    }
}

enum AuditTable {
    static var columns: [Table.Column<Body<AuditEntryFields>>] { [
        .init("INDEX", \.index), .init("TIME", \.time), .init("KIND", \.kind), .init("ACTOR") { actor(of: $0) },
        .init("BY", heading: "AUTH METHOD") { $0.actor?[\.method] }, .init("FROM", heading: "ADDRESS") { $0.actor?[\.address] },
        .init("OUTCOME") { ($0.code ?? $0.outcome).map(JSON.string) }, .init("SUMMARY") { .string(summary($0)) },
    ] }

    private static func actor(of entry: Body<AuditEntryFields>) -> JSON? {
        entry.actor.map { .string(($0.name ?? $0.id) + ($0.role.map { " (role \($0))" } ?? "")) }
    }

    /// What stands above an endless list, where the format has such a thing.
    static func head(_ format: OutputFormat) -> String? {
        format == .csv ? CSVText.of(columns, rows: []) : nil
    }

    /// One entry of an endless list; in YAML a document of its own.
    static func line(_ entry: Body<AuditEntryFields>, _ format: OutputFormat) -> String {
        switch format {
        case .table: columns.map { Table.cell($0.value(entry)) }.joined(separator: "  ")
        case .json: entry.json.encodedString
        case .yaml: "---\n" + BlockYAML.of(entry.json)
        case .csv: String(CSVText.of(columns, rows: [entry]).split(separator: "\n").last ?? "")
        }
    }

    static func summary(_ entry: Body<AuditEntryFields>) -> String {
        entry.summary.members.map { "\($0.name)=\(Table.cell($0.value))" }.joined(separator: " ")
    }
}
