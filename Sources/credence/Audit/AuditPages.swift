import Bodies
import Commands
import Crypto
import HTTP
import JOSE
import Notation

/// The audit record of one member, page by page.
struct AuditPages {
    struct Head {
        let index: Int64
        let chain: [UInt8]
        let missing: MissingAuditEntries
        let mac: [UInt8]?
    }

    let remote: Remote
    /// What is asked for besides `after`, with an ampersand before each parameter.
    let query: String
    var after: Int64 = 0
    private var isAtEnd = false

    init(remote: Remote, query: String = "") {
        self.remote = remote
        self.query = query
    }

    func head() async throws(CommandFailure) -> Head {
        let head = try await remote.get("/1.0/audit/head", as: AuditHeadFields.self)
        guard let chain = Hex.decode(head.chain) else {
            throw Self.strange
        }
        if let count = head.unstored {
            Terminal.error(
                "WARNING: the newest \(count) entries are left out, because this verifier cannot write them to its disk. Free space without restarting it, and run this command again.")
        }
        return Head(index: head.index, chain: chain, missing: MissingAuditEntries(head), mac: head.mac.flatMap { Hex.decode($0) })
    }

    /// Returns nil for a caller whose role sees only the entries about its own subjects.
    func headIfPermitted() async throws(CommandFailure) -> Head? {
        do throws(CommandFailure) {
            return try await head()
        } catch {
            guard error.code == .missingScope else { throw error }
            return nil
        }
    }

    /// The chain hash at an index. Nil if the member's audit log does not continue from there.
    func chain(at index: Int64, _ head: Head) async throws(CommandFailure) -> [UInt8]? {
        guard index < head.index else { return index == head.index ? head.chain : nil }
        let page = try await remote.get("/1.0/audit?after=\(index)&raw=1&limit=1", as: AuditPageFields.self)
        guard let base = page.base, base.index == index else { return nil }
        return Hex.decode(base.chain)
    }

    /// Nil when there are no more.
    mutating func next() async throws(CommandFailure) -> Body<AuditPageFields>? {
        isAtEnd ? nil : try await waitForMore()
    }

    mutating func waitForMore() async throws(CommandFailure) -> Body<AuditPageFields> {
        let page = try await remote.get("/1.0/audit?after=\(after)\(query)", as: AuditPageFields.self)
        guard let through = page.through, through >= after else { throw Self.strange }
        isAtEnd = page.nextAfter == nil
        after = through
        return page
    }

    static let strange = CommandFailure.refused("the member's response is not a page of the audit log; check that the CLI and the member run the same version")
}
