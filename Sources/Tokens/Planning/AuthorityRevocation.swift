internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
package import TrustStore

/// The part of a plan that applies if the revoked certificate belongs to a CA.
struct AuthorityRevocation {
    /// The kind of the plan entries that stand for all clients of one CA.
    static let clientsKind: String = "authority_clients"

    private(set) var stops: [PlanEntry] = []
    private(set) var stillWorks: [PlanEntry] = []
    private(set) var warnings: [String] = []

    init(of revocation: AccessRevocation, in view: TokenView, at now: Int64) {
        // A caller with roles may not see CAs.
        guard revocation.roles == nil else { return }
        let holder: Match = revocation.holder
        var change = Revoke(.certificate(fingerprint: holder.id), reason: nil)
        if holder.kind == .certificate {
            change.authority = view.authority(revokedWith: holder.id, given: holder.certificate)
        }
        let named: TrustedCA? = change.authority.map { view.authority(AuthorityIdentity($0)) }
        if holder.kind == .certificate, let record = view.state.authorities[holder.id] ?? named?.certificates.first {
            addClients(of: record, after: view.applying([change], at: now), for: revocation, in: view, at: now)
        } else if let certificate = holder.certificate, certificate.isAuthority,
            view.state.certificates[holder.id] == nil
        {
            addUntrusted(certificate, isRevokedAsAuthority: named != nil, in: view, at: now)
        } else if holder.way == .name {
            let namesakes: [String] = view.state.authorities.values.filter { $0.name == holder.name }.map(\.fingerprint)
            warnings = namesakes.sorted().map {
                "A trusted CA has the same name, and is not affected. To revoke it, run `\(Remedy.revoke($0).command)`."
            }
        }
    }

    /// A trusted CA below one that is not trusted is a trust anchor, so the revocation does not reach it.
    private mutating func addUntrusted(
        _ certificate: Certificate, isRevokedAsAuthority: Bool, in view: TokenView, at now: Int64
    ) {
        if isRevokedAsAuthority {
            let summary: String = "Any clients that send a certificate of this CA in their chain"
            stops = [PlanEntry(kind: Self.clientsKind, id: certificate.fingerprint, summary: summary)]
        } else {
            warnings = ["Until the cluster has feature level 9, this revokes only this certificate, and not its CA."]
        }
        for below in view.authorityCertificates where below.isSigned(by: certificate) {
            guard let record: AuthorityRecord = view.state.authorities[below.fingerprint] else { continue }
            let label: String = AuthorityWords(in: view, at: now).label(of: record)
            stillWorks.append(
                PlanEntry(
                    kind: Self.clientsKind, id: record.fingerprint,
                    summary: "The clients of the CA \(label), which is trusted without its issuer",
                    remedy: .revoke(record.fingerprint)))
        }
    }

    private mutating func addClients(
        of record: AuthorityRecord, after: TokenView, for revocation: AccessRevocation, in view: TokenView,
        at now: Int64
    ) {
        let words = AuthorityWords(in: view, at: now)
        let impact = AuthorityImpact(from: view, to: after, at: now)
        stops = [
            PlanEntry(
                kind: "certificate", id: record.fingerprint,
                summary: "Certificate of the trusted CA \(words.label(of: record))")
        ]
        stops += ([record] + impact.stopped.filter { $0 != record }).map {
            PlanEntry(
                kind: Self.clientsKind, id: $0.fingerprint,
                summary:
                    "All clients of the CA \(words.label(of: $0)) without a trust store entry, and the tokens that they obtained for themselves"
            )
        }
        warnings = impact.entryWarnings
        if !view.keys.authorities.siblings(of: record.fingerprint).isEmpty {
            warnings.append(
                "The revocation also applies to this CA's other certificates. To retire only this one, run \(words.command("remove", record)) instead."
            )
        }
        addDescendants(ofClientsBelow: record, for: revocation, in: view)
        addCrossSigned(below: record, in: after, at: now)
        addEntries(below: record, in: after, at: now)
    }

    /// An issuance trace names the client, and not the CA that admitted it.
    private mutating func addDescendants(
        ofClientsBelow record: AuthorityRecord, for revocation: AccessRevocation, in view: TokenView
    ) {
        let set: AuthoritySet = view.keys.authorities
        let issuer: AuthorityIdentity? = set.identity(of: record.fingerprint)
        let admitsAdministrators: Bool = view.state.authorities.values.contains { other in
            let chain: [Certificate] = set.certificates(from: other.fingerprint)
            return other.access == .administrator && chain.contains { $0.issuerIdentity == issuer }
        }
        if admitsAdministrators {
            stillWorks.append(
                PlanEntry(
                    kind: "authority_descendants",
                    summary:
                        "Any tokens, API keys and other credentials that the CA's clients issued as administrators",
                    remedy: .review(since: revocation.since)))
        }
        guard revocation.extent != .own else { return }
        let remedy = Remedy.revoke("FINGERPRINT", kind: .certificate, options: ["--unseen", "--with-descendants"])
        warnings.append(
            "What a CA's clients issued does not descend from the CA. For each client that acted as an administrator, "
                + "take its fingerprint from the audit log, and run `\(remedy.command)`.")
    }

    private mutating func addCrossSigned(below record: AuthorityRecord, in view: TokenView, at now: Int64) {
        for other in view.state.authorities.values.sorted(by: { $0.fingerprint < $1.fingerprint }) {
            let above: [Certificate] = view.keys.authorities.certificates(from: other.fingerprint)
            let isBelow: Bool = above.contains { $0.fingerprint == record.fingerprint }
            guard isBelow, AuthorityStatus(of: other, in: view, at: now).acceptsClients else { continue }
            let label: String = AuthorityWords(in: view, at: now).label(of: other)
            stillWorks.append(
                PlanEntry(
                    kind: Self.clientsKind, id: other.fingerprint,
                    summary: "The clients of the CA \(label), which has another valid chain",
                    remedy: .revoke(other.fingerprint)))
        }
    }

    /// An entry is trusted for itself, so the revocation of its CA does not reach it.
    private mutating func addEntries(below record: AuthorityRecord, in view: TokenView, at now: Int64) {
        guard let entries: [TrustedCertificateRecord] = AuthorityImpact.comparableEntries(in: view) else {
            return stillWorks.append(
                PlanEntry(kind: "authority_entries", summary: "Any trust store entries that this CA issued"))
        }
        let set: AuthoritySet = view.keys.authorities
        let issuer: AuthorityIdentity? = set.identity(of: record.fingerprint)
        let issued: [TrustedCertificateRecord] = entries.filter { entry in
            guard let link: AuthoritySet.Link = view.keys.trustedKey(for: entry)?.link(in: set) else { return false }
            return set.links(from: link).contains { $0.issuer == issuer }
        }
        let items: [AccessItem] = CertificateItems(in: view, at: now).items(Set(issued.map(\.fingerprint))).map {
            view.judged($0, at: now)
        }
        stillWorks += items.filter(\.standing.isCurrent).sorted { ($0.name, $0.id) < ($1.name, $1.id) }.map {
            PlanEntry($0, note: ", which has its own trust store entry")
        }
    }
}

extension TrustState {
    /// Whether this is the current or the previous cluster CA. No verdict depends on its revocation.
    package func isClusterAuthority(_ fingerprint: String) -> Bool {
        guard certificates[fingerprint] == nil else { return false }
        let own: [[UInt8]] = [cluster?.caCertificate, cluster?.formerAuthority?.certificate].compactMap(\.self)
        return own.contains { Hex.encode(SHA256.hash($0)) == fingerprint }
    }
}
