internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
package import TrustStore

/// The text for a `CertificateObstacle`, which lists, warnings, explanations and the doctor share.
package struct AuthorityWords {
    let view: TokenView
    let now: Int64

    package init(in view: TokenView, at now: Int64) {
        self.view = view
        self.now = now
    }

    /// The quoted name of a CA. It has a fingerprint if several CAs have that name.
    package func label(of record: AuthorityRecord) -> String {
        let name: String = "\"\(PrintableText.of(record.name))\""
        return hasUniqueName(record) ? name : "\(name) (\(record.fingerprint.prefix(12)))"
    }

    /// A subcommand of `credence authority` for this CA, in backticks.
    package func command(_ verb: String, _ record: AuthorityRecord, _ arguments: String...) -> String {
        let isPlain: Bool = !record.name.hasPrefix("-") && PrintableText.of(record.name) == record.name
        let target: String = isPlain && hasUniqueName(record) ? record.name : String(record.fingerprint.prefix(12))
        let words: [String] = ["credence authority", verb, ShellWord.quoted(target)] + arguments
        return "`\(words.joined(separator: " "))`"
    }

    /// The command that adds a CA certificate with the settings of a trusted one, in backticks.
    func commandToAdd(like fingerprint: String?) -> String {
        guard let record: AuthorityRecord = fingerprint.flatMap({ view.state.authorities[$0] }) else {
            return "`credence authority add FILE --project PROJECT`"
        }
        var words: [String] = ["credence authority add FILE"]
        if record.type != .client { words.append("--type \(record.type.rawValue)") }
        if record.isRestricted {
            words.append("--restricted")
            // The option would split a name that has a comma.
            words += record.projects.filter { !$0.contains(",") }.map {
                "--project=\(ShellWord.quoted(PrintableText.of($0)))"
            }
        } else if record.access == .administrator {
            words.append("--admin")
        }
        if record.overdue != .refuse { words.append("--crl-overdue \(record.overdue.rawValue)") }
        return "`\(words.joined(separator: " "))`"
    }

    /// Why a CRL rule rejects a trust store entry. Nil if none does.
    package func cause(ofRejecting entry: TrustedCertificateRecord) -> String? {
        view.listObstacle(ofEntry: entry, at: now).map(cause)
    }

    /// Why the CA's clients are rejected for lack of a CRL, and how to add it with one. Nil if they are not.
    package func missingList(for status: AuthorityStatus) -> String? {
        guard let obstacle: CertificateObstacle = status.obstacle, obstacle.reason == .crlOverdue else { return nil }
        if case .listOverdue(let issuer) = obstacle, overdueList(of: view.authority(issuer))?.nextUpdateAt ?? now > now
        {
            return
                "\(cause(of: obstacle)). Pass the current delta CRL too, or enforce only complete CRLs with --crl-overdue ignore-delta"
        }
        return
            "\(cause(of: obstacle)). Pass the whole chain, with a current CRL of each CA (`credence authority add --crl`). "
            + "If the root publishes none, trust only the issuing CA, and remove the root if it is trusted"
    }

    /// The cause, followed by the time and the author of a revocation.
    func detailedCause(of obstacle: CertificateObstacle) -> String {
        switch obstacle {
        case .revoked(let fingerprint):
            guard let record: BroadRevocationRecord = view.revocation(ofCertificate: fingerprint) else { break }
            return "\(cause(of: obstacle)) \(origin(of: record))"
        case .listed(let link):
            // The cluster stores only the serial numbers of a CRL, and not the time of each entry.
            guard let list: RevocationListRecord = view.authority(link.issuer).list(revoking: link, in: view.state)
            else { break }
            if list.keptCount > 0 || list.state != .active {
                return "\(cause(of: obstacle)), or was in an earlier one"
            }
            return "\(cause(of: obstacle)), which the CA issued at \(RFC3339.text(list.contents.latestUpdateAt))"
        case .listOverdue, .listMissing, .notCovered, .notValid, .flawed: break
        }
        return cause(of: obstacle)
    }

    /// When a revocation was created, by whom, and why.
    func origin(of revocation: BroadRevocationRecord) -> String {
        var text = "at \(RFC3339.text(revocation.createdAt)) by \(QuotedText.quoted(revocation.createdBy))"
        if let name: String = view.name(ofActor: revocation.createdBy) { text += " (\(QuotedText.quoted(name)))" }
        if let reason: String = revocation.reason { text += ": \(QuotedText.quoted(reason))" }
        return text
    }

    /// A clause that can follow "because".
    func cause(of obstacle: CertificateObstacle) -> String {
        switch obstacle {
        case .revoked(let fingerprint):
            let identity: String? = view.revocation(ofCertificate: fingerprint)?.authority
            let sibling: AuthorityRecord? = identity.flatMap {
                view.authority(AuthorityIdentity($0)).certificates.first
            }
            if let sibling, view.state.authorities[fingerprint] == nil {
                return "an administrator revoked another certificate of CA \(label(of: sibling))"
            }
            return "an administrator revoked \(certificate(fingerprint))"
        case .listed(let link):
            let listed: String = link.isSubordinate ? certificate(fingerprint(of: link)) : "the certificate"
            return
                "\(listed) is listed \(isCompromise(link) ? "as compromised " : "")in the CRL of \(name(ofIssuer: link.issuer))"
        case .listOverdue(let issuer):
            let authority: TrustedCA = view.authority(issuer)
            let crl: RevocationListContents? = overdueList(of: authority)
            let name: String = crl.map { Self.name(of: $0, of: authority) } ?? "CRL"
            return
                "the \(name) of \(self.name(ofIssuer: issuer)) has been overdue since \(RFC3339.text(crl.map(authority.dueAt) ?? now))"
        case .listMissing(let issuer):
            let authority: TrustedCA = view.authority(issuer)
            if authority.source != nil { return "the CRL of \(name(ofIssuer: issuer)) has not been fetched" }
            let succeedsCheckedKey: Bool = authority.certificates.contains(where: \.succeedsCheckedKey)
            let other: String = succeedsCheckedKey ? "the CA's previous key had one" : "another CA in the chain has one"
            return "\(name(ofIssuer: issuer)) has no CRL, while \(other)"
        case .notCovered(let issuer):
            return "the CRL of \(name(ofIssuer: issuer)) covers only \(Self.scope(of: view.authority(issuer).crls))"
        case .notValid(let fingerprint):
            guard let end: Int64 = view.keys.authorities.certificate(fingerprint)?.notAfterAt, end <= now else {
                return "\(certificate(fingerprint)) is not valid yet"
            }
            return "\(certificate(fingerprint)) expired at \(RFC3339.text(end))"
        case .flawed(let reason):
            return "the chain of CA certificates is not valid (\(reason))"
        }
    }

    /// What the operator can do, in whole sentences.
    ///
    /// - Parameter authority: The fingerprint of the trusted CA that would admit the clients.
    func advice(for obstacle: CertificateObstacle, below authority: String? = nil) -> String {
        switch obstacle {
        case .revoked(let fingerprint):
            let id: String = view.revocation(ofCertificate: fingerprint)?.id ?? "ID"
            return "If that was a mistake, run `credence revoke undo \(id)`. Otherwise, remove the CA."
        case .listed(let link) where isCompromise(link): return "Give that CA a new key, and remove the old one."
        case .listed(let link) where link.isSubordinate:
            return
                "Add a new certificate for that CA with \(commandToAdd(like: fingerprint(of: link))), or revoke and remove the CA."
        case .listed(let link):
            let advice: String = "Get a new certificate, unless the CA has only put this one on hold."
            guard view.authority(link.issuer).currentList?.keptCount ?? 0 > 0 else { return advice }
            return advice
                + " If the CA has undone the revocation on purpose, run `credence authority import-crl --accept-removals FILE`."
        case .listMissing(let issuer) where view.authority(issuer).certificates.isEmpty:
            // An intermediate CA that is not trusted itself has the policy of the CA that admits its clients.
            let admitting: AuthorityIdentity? = authority.flatMap(view.keys.authorities.identity(of:))
            return "Add that CA with \(commandToAdd(like: authority)), and pass its CRL with --crl."
                + (admitting.map(adviceToAccept) ?? "")
        case .listOverdue(let issuer), .listMissing(let issuer):
            let authority: TrustedCA = view.authority(issuer)
            if let crl: RevocationListContents = overdueList(of: authority), now < crl.nextUpdateAt {
                return adviceForDelta(of: crl, of: authority)
            }
            return adviceForList(of: authority) + adviceToAccept(clientsOf: issuer)
        case .notCovered(let issuer):
            return "Also import the CRL that covers it, or a complete CRL." + adviceToAccept(clientsOf: issuer)
        case .notValid(let fingerprint):
            return "Add its renewed certificate with \(commandToAdd(like: fingerprint)), or remove the CA."
        case .flawed:
            return "Reissue the CA certificate according to RFC 5280, and add it with \(commandToAdd(like: authority))."
        }
    }

    /// How to get a current CRL.
    func adviceForList(of authority: TrustedCA) -> String {
        if let source: AuthorityRecord = authority.source {
            return "Check that the CA publishes a current CRL at its URL, and run \(command("fetch-crl", source))."
        }
        return authority.certificates.first.map { "Import a current CRL with \(command("import-crl", $0, "FILE"))." }
            ?? ""
    }

    /// How to get the delta CRL of a complete CRL, or to do without it.
    func adviceForDelta(of crl: RevocationListContents, of authority: TrustedCA) -> String {
        guard let record: AuthorityRecord = authority.certificates.first else { return "" }
        if let source: AuthorityRecord = authority.source, !crl.deltaURLs.isEmpty {
            return "Check that the CA publishes a current delta CRL, and run \(command("fetch-crl", source))."
        }
        let fetching: String =
            crl.deltaURLs.isEmpty
            ? "Configure the CA to announce an HTTP location for its delta CRLs"
            : "Set the URL of the complete CRL with \(command("edit", record, "--crl-url URL"))"
        return "\(fetching), or import each delta CRL with its complete CRL. "
            + "To enforce only complete CRLs, run \(command("edit", record, "--crl-overdue ignore-delta"))."
    }

    /// The CRL that became overdue last.
    private func overdueList(of authority: TrustedCA) -> RevocationListContents? {
        authority.crls.filter { authority.dueAt($0) <= now }.max { authority.dueAt($0) < authority.dueAt($1) }
    }

    private func isCompromise(_ link: AuthoritySet.Link) -> Bool {
        view.trustedCAs.byIdentity.values.contains { $0.compromise == link }
    }

    /// A noun for whatever is due first of a CRL and its delta CRL.
    static func name(of crl: RevocationListContents, of authority: TrustedCA) -> String {
        let kind: String = authority.dueAt(crl) < crl.nextUpdateAt ? "delta CRL" : "CRL"
        return authority.crls.count > 1 ? "\(kind) (for \(scope(of: crl)))" : kind
    }

    /// A noun phrase for a CA certificate.
    func certificate(_ fingerprint: String?) -> String {
        guard let fingerprint, let record = view.state.authorities[fingerprint] else {
            return "a certificate in the chain"
        }
        return "the certificate of CA \(label(of: record))"
    }

    /// The certificates to which partial CRLs apply.
    static func scope(of crls: [RevocationListContents]) -> String {
        let scopes: [String] = Set(crls.map(scope)).sorted()
        return scopes.count > 2 ? "the certificates of \(scopes.count) partitions" : scopes.joined(separator: " and ")
    }

    private static func scope(of contents: RevocationListContents) -> String {
        if contents.isForAuthoritiesOnly { return "CA certificates" }
        let kind: String = contents.isForUsersOnly ? "end-entity certificates" : "certificates"
        guard let point: String = contents.points.first else {
            return contents.isForUsersOnly ? kind : "all certificates"
        }
        return "\(kind) with the distribution point \(PrintableText.of(point))"
    }

    package static func count(_ count: Int, _ noun: String) -> String { count == 1 ? "1 \(noun)" : "\(count) \(noun)s" }

    /// Begins with a space, unless it is empty.
    private func adviceToAccept(clientsOf issuer: AuthorityIdentity) -> String {
        let refusing: [AuthorityRecord] = view.authority(issuer).certificates.filter { $0.overdue != .warn }
        guard !refusing.isEmpty else { return "" }
        let commands: [String] = refusing.map { command("edit", $0, "--crl-overdue warn") }
        return " To accept clients without it, run \(commands.joined(separator: " and "))."
    }

    private func name(ofIssuer issuer: AuthorityIdentity) -> String {
        guard let record: AuthorityRecord = view.authority(issuer).certificates.first else {
            return view.authority(issuer).lists.isEmpty ? "an intermediate CA" : "a removed CA"
        }
        return "CA \(label(of: record))"
    }

    private func fingerprint(of link: AuthoritySet.Link) -> String? {
        let set: AuthoritySet = view.keys.authorities
        return view.state.authorities.keys.filter { set.certificate($0).flatMap(set.link(above:)) == link }.min()
    }

    private func hasUniqueName(_ record: AuthorityRecord) -> Bool {
        view.state.authorities.values.count { $0.name == record.name } <= 1
    }
}
