internal import Crypto
internal import HashTreeCollections
package import TrustStore

/// Whether the clients of a trusted CA are accepted, until when, and whether its revocations are enforced. The API, the
/// doctor and the metrics only display it.
///
/// Only `standing` and `expiresAt` are about one certificate. The rest is about the CA's name and key.
package struct AuthorityStatus: Sendable {
    package enum ListState: String, Sendable, CaseIterable {
        /// The CA has no CRL, and none is expected.
        case none
        /// The CA has no CRL, although it has a URL, or it or its predecessor had a CRL.
        case missing
        case current, overdue
        /// The complete CRL is current, but its delta CRL is not.
        case deltaMissing = "delta_missing"
    }

    package let record: AuthorityRecord
    package let standing: CredentialStanding
    package let expiresAt: Int64?
    /// The fingerprints of the CA's other trusted certificates.
    package let siblings: [String]
    package let list: RevocationListRecord?
    package private(set) var listState: ListState
    /// The certificate of this CA that has the CRL URL. If several have one, each is its own source.
    package let source: AuthorityRecord?
    package let fetchFailure: RevocationListFetchFailure?
    /// The time from which its clients are rejected, unless a CRL or a CA certificate is renewed. Nil if they already are.
    package let acceptedUntil: Int64?
    /// The most important one comes first.
    package private(set) var problems: [AuthorityProblem] = []

    package let limits: [AuthorityLimit]

    let authority: TrustedCA
    var issuer: AuthorityIdentity { authority.identity }
    /// The certificate of this CA whose type, restriction and projects apply to its clients.
    let deciding: AuthorityRecord
    let obstacle: CertificateObstacle?

    /// Whether a valid client without a trust store entry is accepted.
    package var acceptsClients: Bool { obstacle == nil }

    package init(of record: AuthorityRecord, in view: TokenView, at now: Int64) {
        let certificate: Certificate? = view.keys.authorities.certificate(record.fingerprint)
        self.record = record
        authority = view.authority(ofCertificate: record.fingerprint)
        let issuer: AuthorityIdentity = authority.identity
        standing = view.standing(of: record, at: now)
        expiresAt = certificate?.notAfterAt
        siblings = view.keys.authorities.siblings(of: record.fingerprint)
        obstacle =
            certificate == nil ? .flawed("this member cannot read it") : view.obstacle(forClientsOf: issuer, at: now)
        acceptedUntil = obstacle == nil ? Self.firstRejection(ofClientsOf: issuer, in: view, after: now) : nil
        limits = view.limits(ofIssuer: issuer, at: now)
        let decidingFingerprint: String? = certificate.flatMap {
            view.keys.authorities.conditions(below: [$0])?.authority
        }
        deciding = decidingFingerprint.flatMap { view.state.authorities[$0] } ?? record

        list = authority.currentList
        source = record.listURL == nil ? authority.source : record
        fetchFailure = source?.fetchFailure
        if let dueAt: Int64 = authority.crls.map(authority.dueAt).max() {
            listState = now < dueAt ? .current : .overdue
        } else {
            listState = authority.isChecked ? .missing : .none
        }
        problems = AuthorityReview(status: self, view: view, now: now).problems
        if listState == .current, problems.contains(where: { $0.kind == .deltaMissing }) { listState = .deltaMissing }
    }

    /// The verdict can change only when a certificate expires or a CRL is due, so only those times are tried.
    private static func firstRejection(ofClientsOf issuer: AuthorityIdentity, in view: TokenView, after now: Int64)
        -> Int64?
    {
        var times: Set<Int64> = []
        for chain in view.keys.authorities.chains(ofIssuer: issuer) + view.usableChains(ofIssuer: issuer, at: now) {
            times.formUnion(chain.certificates.map(\.notAfterAt))
            for authority in chain.path.links.map({ view.authority($0.issuer) }) {
                times.formUnion(authority.crls.map(authority.dueAt))
            }
        }
        return times.sorted().first { $0 > now && view.obstacle(forClientsOf: issuer, at: $0) != nil }
    }
}

/// Something about a trusted CA that needs an operator's attention.
package struct AuthorityProblem: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case clientsRejected = "clients_rejected"
        /// An administrator revoked a certificate in its chain, or the parent CA revoked this one.
        case revoked
        /// Its chain is defective. That is no failure, because a CA can be trusted only for its CRL.
        case defective
        case expiring
        /// The clients that were issued under this certificate cannot use its renewal, and it ends soon or has ended.
        case dependentClients = "dependent_clients"
        /// It has no CRL, although a CA with the same name and another key has one.
        case listOfOtherKey = "crl_of_other_key"
        case listMissing = "crl_missing"
        case listOverdue = "crl_overdue"
        case listDue = "crl_due"
        case fetchFailed = "crl_fetch_failed"
        case deltaMissing = "crl_delta_missing"
        /// A setting of another certificate of the same CA applies instead of this one's.
        case overridden

        /// False if the problem is only a warning.
        package var isFailure: Bool { [.clientsRejected, .listMissing, .listOverdue].contains(self) }

        package var isAboutList: Bool {
            [.listMissing, .listOverdue, .listDue, .fetchFailed, .deltaMissing, .listOfOtherKey].contains(self)
        }
    }

    package let kind: Kind
    /// A clause that follows the name of the CA.
    package let detail: String
    /// Whole sentences.
    package let advice: String
}
