import Crypto
import EventLoop
import HashTreeCollections
import Raft
import TestTraits
import Testing
import Tokens
import TrustStore

@testable import Cluster

/// `ClusterTests` has the part of this model that needs real members and files.
@Suite("Undoing each step of a random history")
struct RecoveryModelTests {
    private typealias Oracle = RecoveryOracle

    @Test(
        "an undo changes only the mistake, or names what else is lost", .slow, arguments: [0, 50, 100, 150] as [UInt64])
    func undo(firstSeed: UInt64) throws {
        var counts: [String: Int] = [:]
        for seed in firstSeed..<firstSeed + 50 {
            let history = try RecoveryHistory(seed: seed)
            for mistake in history.stages.indices {
                var judge = try Judge(history, mistake: mistake)
                judge.checkKeys()
                for authority in Oracle.authorities { judge.check(authority) }
                counts.merge(judge.counts, uniquingKeysWith: +)
                guard let violation = judge.violations.first else { continue }
                Issue.record("seed \(seed), without step \(mistake): \(violation)\n\(history.stages.map(\.step))")
                break
            }
        }
        for situation in ["repeated revocation", "routine CRL", "released hold", "later setting", "repeated CRL"] {
            #expect(counts[situation, default: 0] > 10, "too few undos had a \(situation)")
        }
        #expect(counts["mistaken release", default: 0] >= 5)
    }

    private struct Judge {
        private(set) var violations: [String] = []
        private(set) var counts: [String: Int] = [:]
        private let history: RecoveryHistory
        private let mistake: Oracle.Step
        /// Before the mistake, just after it, at the end without it, and with only the steps after it.
        private let kept: Oracle
        private let mistaken: Oracle
        private let intended: Oracle
        private let later: Oracle
        private let view: TokenView
        private let undone: [String]
        private let warnings: [String]
        private let now = WallClock.nowSeconds()

        init(_ history: RecoveryHistory, mistake position: Int) throws {
            self.history = history
            let steps = history.stages.map(\.step)
            mistake = steps[position]
            kept = Oracle(steps[..<position])
            mistaken = Oracle(steps[...position])
            intended = Oracle(steps[..<position] + steps[(position + 1)...])
            later = Oracle(steps[(position + 1)...])

            let stage = history.stages[position]
            let (backup, entries) = history.files(at: stage.before)
            let replayed = try ReplayedHistory(entries, after: backup, until: .index(backup.applied.index.rawValue))
            var request = RevocationReview.Request()
            request.keepsRevocations = true
            request.mistakeEnd = stage.lastIndex.rawValue
            let member = NewMember(
                id: MemberID(high: 2, low: 2), name: "m2", addresses: ["10.0.0.2:8443"], publicKey: [3],
                certificate: [4])
            var rebuilding = try Rebuilding(
                after: backup, hardState: HardState(), RebuildCluster(origin: .backup, member: member))
            let review = try RevocationReview(
                request, after: replayed, hasLimit: true, in: &rebuilding,
                custody: KeyCustody(dataKey: SecretBytes(count: 32), clusterID: "c"), scratch: ""
            )
            undone = review.undone
            warnings = review.warnings
            view = TokenView(
                state: rebuilding.state,
                keys: KeyRing.of(rebuilding.state, unseal: { _ in nil }, unsealImported: { _ in nil }))
        }

        private mutating func require(_ condition: Bool, _ problem: String) {
            if !condition { violations.append(problem) }
        }

        /// A later step that grants access may be lost.
        mutating func checkKeys() {
            for key in Oracle.keys {
                let works =
                    view.state.namedTokens[RecoveryHistory.hash(key).tokenID].map { view.standing(of: $0, at: now) }
                    == .works
                if kept.accepts(key: key), !mistaken.accepts(key: key), !later.accepts(key: key) {
                    counts["repeated revocation", default: 0] += 1
                }
                require(!works || intended.accepts(key: key), "the key \(key) works again")
                require(
                    works || !intended.accepts(key: key) || !kept.accepts(key: key), "the key \(key) stays rejected")
            }
        }

        mutating func check(_ authority: Int) {
            for client in Oracle.clients where Oracle.authority(of: client) == authority { check(client: client) }
            let hasMistakenList = kept.lists[authority]?.listed != mistaken.lists[authority]?.listed
            let isWarned = warnings.contains { $0.contains("(ca\(authority))") }
            require(!isWarned || hasMistakenList, "the plan warns about a CRL that was right")
            guard let record = view.state.authorities[history.authorities[authority].fingerprint] else {
                return require(intended.removedAuthorities.contains(authority), "the CA \(authority) is gone")
            }
            require(!intended.removedAuthorities.contains(authority), "the CA \(authority) is trusted again")
            for setting in Oracle.Setting.allCases { check(setting, of: record, authority) }
            guard let list = later.lists[authority] else { return }
            if list.listed == kept.lists[authority]?.listed ?? [] { counts["routine CRL", default: 0] += 1 }
            let number = view.authority(ofCertificate: record.fingerprint).currentList?.contents.latestNumber
            require(number == String(list.number, radix: 16), "the CA \(authority) has the CRL \(number ?? "none")")
        }

        private mutating func check(client: Int) {
            guard let certificate = history.clients[client] else { return }
            let works = view.refusal(of: certificate, at: now) == nil
            if intended.isRevokedInCluster(client: client) {
                return require(!works, "the client \(client) works again")
            }
            let isReleasedByMistake = kept.isListed(client: client) && !mistaken.isListed(client: client)
            // A CRL that loses revocations is a mistake that the CA's later CRLs repeat.
            if isReleasedByMistake, !intended.isListed(client: client) {
                counts["mistaken release", default: 0] += 1
                return require(
                    !works && warns(about: client, "the mistake removed"), "the release of \(client) is not undone")
            }
            let isListedByMistake = !kept.isListed(client: client) && mistaken.isListed(client: client)
            if isListedByMistake, !works {
                counts["repeated CRL", default: 0] += 1
                require(warns(about: client, "--accept-removals"), "the client \(client) stays rejected unnoticed")
            } else if isListedByMistake, later.lists[Oracle.authority(of: client)] == nil {
                require(warns(about: client, "the mistake added"), "the next CRL revokes \(client) unnoticed")
            }
            if kept.isListed(client: client), !intended.isListed(client: client) {
                counts["released hold", default: 0] += 1
            }
            require(
                works != intended.isListed(client: client),
                "the client \(client) \(works ? "works again" : "stays rejected")")
        }

        private func warns(about client: Int, _ words: String) -> Bool {
            warnings.contains { $0.contains("(ca\(Oracle.authority(of: client)))") && $0.contains(words) }
        }

        private mutating func check(_ setting: Oracle.Setting, of record: AuthorityRecord, _ authority: Int) {
            func has(_ value: Int?) -> Bool {
                let edit = value.map { history.edit(setting, of: authority, to: $0) }
                return switch setting {
                case .projects: record.projects == history.edit(setting, of: authority, to: value ?? 0).projects
                case .overdue: record.overdue == edit?.overdue ?? .warn
                case .url: record.listURL == edit?.listURL
                case .refresh: record.listRefreshSeconds == edit?.listRefreshSeconds
                case .serverAuthorities: record.listServerAuthorities == edit?.listServerAuthorities
                }
            }
            guard let value = later.settings[authority][setting] else {
                return require(has(kept.settings[authority][setting]), "\(setting) of the CA \(authority) has changed")
            }
            counts["later setting", default: 0] += 1
            require(
                has(value) || isNamed(authority, about: setting), "\(setting) of the CA \(authority) is lost unnoticed")
        }

        private func isNamed(_ authority: Int, about setting: Oracle.Setting) -> Bool {
            let words: [String] =
                switch setting {
                case .projects: ["was restricted"]
                case .overdue: ["require a current CRL"]
                case .url: ["CRL URL"]
                case .refresh: ["refresh interval"]
                case .serverAuthorities: ["CRL server", "CRL URL"]
                }
            return undone.contains { text in text.contains("(ca\(authority))") && words.contains { text.contains($0) } }
        }
    }
}
