import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// The response to a stolen backup or disk.
enum SecretRotationEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/cluster/rotate-secrets", document, reading: Request.init) {
            (exchange, request) async throws(Problem) in
            .sync(.object(try await respond(to: request, exchange)))
        }
    ]

    private struct Request {
        let since: Int64
        let isDryRun: Bool

        init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
            since = try reader.integer("since", in: 0...(StateLimits.timeMillisecondsMax / 1_000))
            isDryRun = try reader.optionalBool("dry_run") ?? false
        }
    }

    private static let schema: Schema = .component(
        "SecretRotationResult", "The plan or the result of replacing the cluster's secrets.",
        [
            .required(
                "outcome", .values(["planned", "rotated", "incomplete"]),
                "incomplete means that an old secret remains, or that the new ones were copied during the rotation. Repeat the request."
            ),
            .optional("token", .string, "A new admin token. It is returned only once."),
            .optional("ca_certificate", .string, "The new cluster CA in PEM."),
            .optional("effective_everywhere", .boolean), .required("warnings", .strings),
        ] + PlanReport.properties("stops", "The secrets that are replaced.") + PlanReport.stillWorksProperties)

    private static let document = EndpointDocument(
        id: "rotateSecrets", tag: .cluster, result: schema,
        summary:
            "Replace every secret that a backup or a member's disk reveals. All tokens that the cluster has issued are rejected afterwards",
        body: [
            .required(
                "since", .integer,
                "The earliest possible time of the theft, in Unix seconds. Later credentials and changes are listed for review."
            ),
            .optional("dry_run", .boolean, "Return the plan and change nothing."),
        ],
        statuses: [200, 400, 409])

    private static let diskWarning: String =
        "A member's disk can also decrypt the new keys while that member is in the cluster. If one was copied, run `credence cluster remove NAME` and then rotate the secrets."

    private static func respond(to request: Request, _ exchange: Exchange) async throws(Problem) -> JSONObject {
        let member: Member = exchange.member
        guard request.since <= member.time.roughSeconds else {
            throw .field("since", "is in the future, so nothing was changed")
        }
        do throws(ProposeError) { try await member.readBarrier() } catch { throw Problem(error) }
        try await requireReachableKeyHolders(member)
        let before: TrustState = member.view.state
        let replaced: [EncryptedSecret] = before.encryptedSecrets.filter { SecretRotation.canReplace($0, in: before) }
        var response: JSONObject = ["outcome": "planned", "warnings": .strings([diskWarning])]
        PlanReport.add(
            replaced.map { PlanEntry(kind: $0.kind.rawValue, id: $0.id, summary: summary(of: $0)) }, as: "stops",
            to: &response)
        if !request.isDryRun {
            do throws(ProposeError) { try await SecretRotation(on: member, by: exchange.actor).perform() } catch {
                throw Problem(error)
            }
            response["token"] = .string(try await adminToken(exchange))
            let effect: JSONObject = await RevocationEffect.json(
                id: "", index: member.view.index, waitsEverywhere: true, at: member)
            response["effective_everywhere"] = effect["effective_everywhere"]
            let after: TrustState = member.view.state
            response["ca_certificate"] = after.cluster.map {
                .string(PEM.encode(label: "CERTIFICATE", $0.caCertificate))
            }
            let wasCopied: Bool = after.trustChanges.contains {
                $0.index > before.lastCommandIndex && ($0.kind == .backup || $0.kind == .member)
            }
            response["outcome"] =
                !wasCopied && Set(replaced).isDisjoint(with: after.encryptedSecrets) ? "rotated" : "incomplete"
        }
        let recent: [PlanEntry] = try await exchange.offLoop {
            TrustChangeReview(in: member.view.tokens, at: member.time.roughSeconds, since: request.since).everything
        }
        PlanReport.add((irreplaceable(exchange) + recent).distinct, as: "still_works", to: &response)
        return response
    }

    /// The new encryption key is encrypted to every member, and an unreachable member may be the stolen one.
    private static func requireReachableKeyHolders(_ member: Member) async throws(Problem) {
        let holders = Set(member.view.state.keyHolders.map(\.name))
        guard
            let absent = await member.status().members.first(where: { $0.state != .online && holders.contains($0.name) }
            )
        else { return }
        throw .conflict(
            "member \(absent.name) is not online, and its disk could decrypt the new keys, so nothing was changed; start it, or run `credence cluster remove \(absent.name)`"
        )
    }

    private static func adminToken(_ exchange: Exchange) async throws(Problem) -> String {
        let state: TrustState = exchange.member.view.state
        var request = MintRequest(subject: "admin", scopes: ["read", "write", "sign", "admin"])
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

    private static func irreplaceable(_ exchange: Exchange) -> [PlanEntry] {
        let state: TrustState = exchange.member.view.state
        var entries: [PlanEntry] = state.encryptedSecrets.filter { !SecretRotation.canReplace($0, in: state) }.map {
            PlanEntry(
                kind: $0.kind.rawValue, id: $0.id, summary: summary(of: $0) + ", which the cluster cannot replace",
                command: $0.kind == .importedKey
                    ? PlanEntry.revokeCommand(.key, $0.id) : "credence cluster update-certificate CERTIFICATE KEY")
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
        case .joinToken: "Join token \"\(secret.name)\""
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
