internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import TrustStore

/// A warning or a note in the response to a change of a CA or a CRL.
package struct AuthorityWarning: Sendable {
    package let text: String
    /// Nil unless it reports a problem in the CA's status.
    package let problem: AuthorityProblem.Kind?
    /// True if it only describes the result, and needs no attention.
    package let isNote: Bool

    package init(_ text: String, problem: AuthorityProblem.Kind? = nil, isNote: Bool = false) {
        self.text = text
        self.problem = problem
        self.isNote = isNote
    }

    package static func note(_ text: String) -> AuthorityWarning { AuthorityWarning(text, isNote: true) }
}

/// Says whom a change to CAs or CRLs affects, by comparing the statuses before and after it. It reads trust store
/// entries, so it must not run on a request loop.
package struct AuthorityImpact {
    /// Finding the issuer of an entry costs a signature check, so a larger trust store is not compared.
    package static let comparedEntriesMax: Int = 5_000
    private static let namedEntriesMax: Int = 5
    private static let acceptedAgain: String = "accepted again"

    /// Whole sentences. They include the notes.
    package var warnings: [String] { allWarnings.map(\.text) }
    package var allWarnings: [AuthorityWarning] { authorityWarnings + entryEffects }
    var entryWarnings: [String] { entryEffects.map(\.text) }
    private var authorityWarnings: [AuthorityWarning] = []
    private var entryEffects: [AuthorityWarning] = []
    /// The CAs that are still trusted, but whose clients are no longer accepted.
    private(set) var stopped: [AuthorityRecord] = []

    private let before: TokenView
    private let after: TokenView
    private let now: Int64

    /// - Parameter subjects: The fingerprints of the CAs that the request names. All of their problems are reported, and not
    ///   only the new ones.
    package init(from before: TokenView, to after: TokenView, at now: Int64, subjects: [String] = []) {
        self.before = before
        self.after = after
        self.now = now
        for record in Self.authorities(in: before) where after.state.authorities[record.fingerprint] == nil {
            addRemoval(of: AuthorityStatus(of: record, in: before, at: now))
        }
        for record in Self.authorities(in: after) {
            let status = AuthorityStatus(of: record, in: after, at: now)
            let oldRecord =
                before.state.authorities[record.fingerprint] ?? before.authority(status.issuer).certificates.first
            let old = oldRecord.map { AuthorityStatus(of: $0, in: before, at: now) }
            if old?.acceptsClients == true, !status.acceptsClients { stopped.append(record) }
            let comparison = AuthorityComparison(
                old: old, new: status, before: before, after: after, isSubject: subjects.contains(record.fingerprint),
                now: now)
            for effect in comparison.effects { add(effect, about: record, in: after) }
        }
        addEntries()
    }

    private static func authorities(in view: TokenView) -> [AuthorityRecord] {
        view.state.authorities.values.sorted { ($0.name, $0.fingerprint) < ($1.name, $1.fingerprint) }
    }

    private mutating func add(_ effect: AuthorityWarning, about record: AuthorityRecord, in view: TokenView) {
        let text: String = "CA \(AuthorityWords(in: view, at: now).label(of: record)): \(effect.text)"
        authorityWarnings.append(AuthorityWarning(text, problem: effect.problem, isNote: effect.isNote))
    }

    // MARK: CAs

    private mutating func addRemoval(of old: AuthorityStatus) {
        if let heir: AuthorityRecord = after.authority(old.issuer).certificates.first {
            return addRenewal(from: old, to: heir)
        }
        let hasParent: Bool = before.keys.authorities.certificates(from: old.record.fingerprint).count > 1
        var text: String = "its clients are rejected, unless they have a trust store entry"
        text += hasParent ? " or send a chain that another trusted CA accepts." : "."
        if old.authority.isRevoked {
            text += " Because it is revoked, clients of untrusted intermediate CAs with its subject are rejected too."
        }
        if let namesake: AuthorityRecord = after.namesakes(of: old.issuer).flatMap(\.certificates).first {
            let label: String = AuthorityWords(in: after, at: now).label(of: namesake)
            text += " CA \(label) has another key, so it takes over neither the clients nor a CRL."
        }
        add(.note(text), about: old.record, in: before)
    }

    private mutating func addRenewal(from old: AuthorityStatus, to heir: AuthorityRecord) {
        if let url: String = heir.listURL, let oldURL: String = old.record.listURL {
            let wasDeclared: Bool = before.state.authorities[heir.fingerprint]?.listURL == url
            if url != oldURL {
                add(
                    AuthorityWarning("its CRL is fetched from \(url), and no longer from \(oldURL)."), about: heir,
                    in: after)
            } else if !wasDeclared {
                let fields: String = heir.listServerAuthorities == nil ? "crl_url" : "crl_url, with its crl_ca"
                add(
                    .note("it takes over the CRL URL \(url). A file for `credence apply` must have it as \(fields)."),
                    about: heir, in: after)
            }
        }
        if let reference: IssuerReference = referenceEnded(byRemoving: old) {
            add(
                .note(
                    "clients that were issued under its removed certificate are rejected, because they name that certificate's \(reference.rawValue). If any remain, add it again."
                ),
                about: heir, in: after)
        }
    }

    /// Nil if the clients of the removed certificate can use another one, or were rejected before.
    private func referenceEnded(byRemoving old: AuthorityStatus) -> IssuerReference? {
        guard let removed: Certificate = before.keys.authorities.certificate(old.record.fingerprint) else { return nil }
        func references(in view: TokenView) -> [IssuerReference?] {
            view.workingChains(ofIssuer: old.issuer, at: now).map {
                before.reference(to: removed, excluding: $0.certificates[0])
            }
        }
        let remaining: [IssuerReference?] = references(in: after)
        guard references(in: before).contains(nil), !remaining.contains(nil) else { return nil }
        return remaining.compactMap(\.self).first
    }

    // MARK: Trust store entries

    /// The entries that the cluster CA did not issue. Nil if there are too many.
    static func comparableEntries(in view: TokenView) -> [TrustedCertificateRecord]? {
        let entries = view.state.certificates.values.filter { view.state.issuedCertificates[$0.fingerprint] == nil }
        return entries.count <= comparedEntriesMax ? entries : nil
    }

    private mutating func addEntries() {
        guard before.checksRevocationLists || after.checksRevocationLists else { return }
        guard let entries: [TrustedCertificateRecord] = Self.comparableEntries(in: after) else {
            let text: String =
                "The trust store is too large to check here. `credence trust list` shows the status of each certificate."
            return entryEffects.append(AuthorityWarning(text))
        }
        let words = AuthorityWords(in: after, at: now)
        var namesByOutcome: [String: [String]] = [:]
        for entry in entries {
            guard let old: TrustedCertificateRecord = before.state.certificates[entry.fingerprint] else { continue }
            let outcome: String? =
                switch (before.standing(of: old, at: now), after.standing(of: entry, at: now)) {
                case (.works, .blocked): words.cause(ofRejecting: entry).map { "rejected, because \($0)" }
                case (.blocked, .works): Self.acceptedAgain
                case (.blocked, .revoked): "now revoked in the cluster, and not only by a CRL"
                default: nil
                }
            if let outcome { namesByOutcome[outcome, default: []].append(entry.name) }
        }
        for (outcome, names) in namesByOutcome.sorted(by: { $0.key < $1.key }) {
            let subject: String = names.count == 1 ? "entry \(Self.list(names)) is" : "entries \(Self.list(names)) are"
            entryEffects.append(
                AuthorityWarning("The trust store \(subject) \(outcome).", isNote: outcome == Self.acceptedAgain))
        }
    }

    private static func list(_ names: [String]) -> String {
        let shown: [String] = names.sorted().prefix(namedEntriesMax).map { "\"\(PrintableText.of($0))\"" }
        let more: String = names.count > shown.count ? " and \(names.count - shown.count) more" : ""
        return shown.joined(separator: ", ") + more
    }
}
