import Crypto
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// A cluster state in which commands grant and remove trust, as members would propose them, while time advances.
struct TrustHistory {
    /// The current permissions of a credential.
    struct Power: Equatable, CustomStringConvertible {
        /// 0 is no access, 1 is restricted access and 2 is full access.
        var rank = 0
        var projects: Set<String> = []

        func isMore(than other: Power) -> Bool {
            rank != other.rank ? rank > other.rank : rank == 1 && !projects.isSubset(of: other.projects)
        }

        func union(_ other: Power) -> Power {
            rank == other.rank
                ? Power(rank: rank, projects: projects.union(other.projects)) : rank > other.rank ? self : other
        }

        var description: String { ["nothing", "restricted to \(projects.sorted())", "everything"][rank] }
    }

    private(set) var state = TrustState()
    private(set) var rows: [StateCollection: [String: [UInt8]]] = [:]
    private var index: UInt64 = 0
    /// The first one has the index 1.
    private(set) var commands: [Command] = []
    /// Unix seconds.
    var now: Int64

    init(
        now: Int64, signing key: JWSSigningKey, featureLevel: Int64 = TrustState.featureLevel, authority: [UInt8] = [7]
    ) {
        self.now = now
        apply(
            FoundCluster(
                id: "0123456789abcdef0123456789abcdef", name: "test", issuer: "https://credence.test",
                caCertificate: authority, sealedCAKey: [8],
                serverCertificate: [[9]], sealedServerKey: [11],
                member: NewMember(
                    id: MemberID(high: 1, low: 1), name: "m1", addresses: ["10.0.0.1:8443"], publicKey: [1],
                    certificate: [2]),
                signingKeys: []))
        if featureLevel > state.featureLevel { apply(RaiseFeatureLevel(featureLevel)) }
        apply(
            NewSigningKey(
                kid: key.keyID, algorithm: .es256, publicKey: key.verificationKey.publicKey?.spki,
                sealedPrivateKey: key.secret().withSpan { span in span.indices.map { span[$0] } }, start: .active))
    }

    @discardableResult
    mutating func apply(_ body: any Change, by actor: Actor = Actor(id: "a", method: "unix", address: nil))
        -> CommandOutcome
    {
        index += 1
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 1, low: index), proposedAfter: LogIndex(index - 1),
            actor: actor.recorded(for: body), change: body)
        let command = Command(proposal, stampedAtMilliseconds: now * 1_000)
        commands.append(command)
        let transition = state.applying(command, at: LogIndex(index))
        state = transition.state
        for change in transition.changes { rows[change.collection, default: [:]][change.key] = change.value }
        return transition.outcome
    }

    /// Reloads the state from the stored rows, as a restarting member does.
    mutating func restart() throws {
        var loader = TrustStateLoader()
        for (collection, entries) in rows {
            for (key, value) in entries { try loader.add(collection: collection.rawValue, key: key, value: value) }
        }
        state = try loader.finish()
    }

    /// Returns to an earlier state and revokes all existing tokens, as restoring a backup does.
    mutating func restore(_ backup: TrustHistory) {
        state = backup.state
        rows = backup.rows
        apply(Revoke(.everything(before: now), reason: "restored"))
    }

    /// Imports a CRL as a member does.
    mutating func hold(_ bytes: [UInt8], of authority: Certificate) throws {
        let list = try RevocationList(bytes, issuer: authority)
        let contents = RevocationListContents(
            number: list.number, thisUpdateAt: list.thisUpdateAt, nextUpdateAt: list.nextUpdateAt, hash: list.hash,
            count: Int64(list.serials.serialCount))
        guard case .done(let begun) = apply(BeginRevocationList(authority: authority.fingerprint, contents: contents))
        else { return }
        for (sequence, group) in list.serials.enumerated() {
            apply(
                RevokedSerialsRecord(
                    list: begun.id, sequence: Int64(sequence), length: group.length, bytes: Array(group.bytes)))
        }
        apply(CommitRevocationList(id: begun.id))
    }

    var view: TokenView {
        TokenView(
            state: state,
            keys: KeyRing.of(state, unseal: { SecretBytes($0.sealedPrivateKey) }, unsealImported: { _ in nil }))
    }
}

extension TokenView {
    /// The permissions of a client that authenticates with the certificate in a TLS handshake.
    func power(of certificate: Certificate, sent: [Certificate], at now: Int64) -> TrustHistory.Power {
        let record: TrustedCertificateRecord?
        if state.certificates[certificate.fingerprint] != nil {
            record = try? CertificateVerifier.entry(of: certificate, in: self, now: now)
        } else {
            record = try? CertificateVerifier.vouched(certificate, sent: sent, in: self, now: now, paths: nil)
        }
        return record.map {
            $0.isRestricted ? TrustHistory.Power(rank: 1, projects: Set($0.projects)) : TrustHistory.Power(rank: 2)
        } ?? TrustHistory.Power()
    }

    /// The permissions of a client that has the token and, for a bound token, the matching certificate.
    func power(of token: [UInt8], boundTo thumbprint: String?, at now: Int64) -> TrustHistory.Power {
        guard
            case .accepted(let verified) = verdict(
                token, self, now: now, Expectation(clientCertificateThumbprint: thumbprint))
        else { return TrustHistory.Power() }
        if verified.scopes.permits("admin") { return TrustHistory.Power(rank: 2) }
        return TrustHistory.Power(
            rank: 1,
            projects: Set(verified.method == .certificate ? state.certificates[verified.keyID]?.projects ?? [] : []))
    }
}
