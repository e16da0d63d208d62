import Bodies
import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// Replaces the cluster's secrets after a backup or a member's disk was stolen.
enum SecretRotationEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/cluster/rotate-secrets", document, reading: SecretRotationRequestFields.self) {
            (exchange, request) async throws in
            .sync(try await respond(to: request, exchange).json)
        }
    ]

    private static let document = EndpointDocument(
        id: "rotateSecrets", tag: .cluster, access: .admin, result: SecretRotationResultFields.schema,
        summary:
            "Replace every secret that a backup or a member's disk reveals. All tokens that the cluster has signed are rejected afterwards",
        statuses: [200, 400, 409],
        effect: .inHandler)

    private static let diskWarning: String =
        "A member's disk can also decrypt the new keys while that member is in the cluster. If one was copied, run `credence cluster remove NAME` and then rotate the secrets."

    private static let alreadyRotated = Problem(
        CommandRefusal(
            .requestReused,
            "an earlier attempt of this request replaced the secrets, and the admin token cannot be shown again; create one through a member's Unix socket"
        ))

    private static func respond(to request: Body<SecretRotationRequestFields>, _ exchange: Exchange)
        async throws -> Body<SecretRotationResultFields>
    {
        let member: Member = exchange.member
        guard request.since <= member.time.roughSeconds else {
            throw Problem.field("since", "is in the future, so nothing was changed")
        }
        guard try await exchange.earlierResult() == nil else { throw alreadyRotated }
        try await member.readBarrier()
        try await requireReachableKeyHolders(member)
        let before: TrustState = member.view.state
        let replaced: [EncryptedSecret] = before.encryptedSecrets.filter { SecretRotation.canReplace($0, in: before) }
        var response = Body<SecretRotationResultFields> {
            $0.outcome = .planned
            $0.warnings = [diskWarning]
        }
        let stops = replaced.map { PlanEntry(kind: $0.kind.rawValue, id: $0.id, summary: summary(of: $0)) }
        response.stops = PlanReport.list(stops)
        response.stopsCount = PlanReport.count(stops)
        var members: [Body<MemberEffectFields>]?
        if !request.dryRun {
            try await SecretRotation(on: member, by: exchange.actor).perform()
            response.token = try await adminToken(exchange)
            let effect: Body<ChangeEffectFields> = await exchange.effect(default: .everywhere)
            members = effect.members
            response.effectiveEverywhere = effect.effectiveEverywhere
            let after: TrustState = member.view.state
            response.caCertificate = after.cluster.map { PEM.encode(label: "CERTIFICATE", $0.caCertificate) }
            response.outcome = isComplete(replacing: replaced, from: before, to: after) ? .rotated : .incomplete
            if response.outcome == .rotated { await exchange.noteCompletion() }
        }
        let recent: [PlanEntry] = try await exchange.offLoop {
            TrustChangeReview(in: member.view.tokens, at: member.time.roughSeconds, since: request.since).everything
        }
        response.remainder = PlanReport.remainder((irreplaceable(exchange) + recent).distinct)
        response.members = members
        return response
    }

    /// A rotation is incomplete if an old secret remains, or if a backup or a member may have copied secrets while it ran.
    private static func isComplete(replacing secrets: [EncryptedSecret], from before: TrustState, to after: TrustState)
        -> Bool
    {
        let wasCopied = after.trustChanges.contains { change in
            change.index > before.lastCommandIndex && (change.kind == .backup || change.kind == .member)
        }
        return !wasCopied && Set(secrets).isDisjoint(with: after.encryptedSecrets)
    }

    /// The new encryption key is encrypted to every member, and an unreachable member may be the stolen one.
    private static func requireReachableKeyHolders(_ member: Member) async throws(Problem) {
        let holders = Set(member.view.state.keyHolders.map(\.name))
        let members = await member.status().members
        guard let absent = members.first(where: { $0.state != .online && holders.contains($0.name) }) else { return }
        throw .conflict(
            "member \(absent.name) is not online, and its disk could decrypt the new keys, so nothing was changed; start it, or run `credence cluster remove \(absent.name)`"
        )
    }

    /// Issues a new admin token, because the rotation has invalidated all tokens that the cluster signed.
    private static func adminToken(_ exchange: Exchange) async throws(Problem) -> String {
        let state: TrustState = exchange.member.view.state
        var request = MintRequest(subject: "admin", scopes: BuiltInScopes.all)
        request.lifetimeSeconds = state.settings.tokenSecondsMax
        if state.settings.apiAudience == ClusterSettings.audienceRequired, let issuer = state.cluster?.issuer {
            request.audiences = [issuer]
        }
        do throws(MintFailure) {
            return try await exchange.member.mint(request, by: exchange.actor).token
        } catch {
            var problem = Problem(error)
            problem.message += "; the secrets were replaced, so create an admin token through a member's Unix socket"
            throw problem
        }
    }

    /// Lists the secrets that the operator must replace, because the cluster cannot.
    private static func irreplaceable(_ exchange: Exchange) -> [PlanEntry] {
        let state: TrustState = exchange.member.view.state
        let secrets = state.encryptedSecrets.filter { !SecretRotation.canReplace($0, in: state) }
        var entries: [PlanEntry] = secrets.map { secret in
            let remedy: Remedy = secret.kind == .importedKey ? .revoke(secret.id, kind: .key) : .uploadServerCertificate
            return PlanEntry(
                kind: secret.kind.rawValue, id: secret.id,
                summary: summary(of: secret) + ", which the cluster cannot replace",
                remedy: remedy)
        }
        if exchange.settings.bootstrap != nil {
            entries.append(
                PlanEntry(
                    kind: "cluster_secret",
                    summary:
                        "The cluster secret, with which any machine can join. Replace the --cluster-secret-file of every member, and restart them"
                ))
        }
        return entries
    }

    private static func summary(of secret: EncryptedSecret) -> String {
        switch secret.kind {
        case .joinToken: "Join token \"\(secret.name)\", and any ephemeral verifiers that use it"
        case .addToken: "Enrollment token \"\(secret.name)\""
        case .encryptionKey: "The encryption key"
        case .signingKey: "The \(secret.name) signing key \(secret.id), and all of its tokens"
        case .nodeSecret: "The secret of `credence auth create-token`, and all of its tokens"
        case .importedKey: "Imported secret \"\(secret.name)\""
        case .clusterAuthority: "The cluster CA"
        case .serverCertificate: "The server certificate and its key"
        }
    }
}
