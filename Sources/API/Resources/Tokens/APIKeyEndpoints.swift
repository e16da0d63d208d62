import Bodies
import Cluster
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Rotates and imports API keys. The routes of stored tokens do everything else.
enum APIKeyEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/tokens/{id}/rotate", rotation, reading: APIKeyRotationFields.self, rotate),
        Endpoint(
            method: .post, path: PathPattern("/1.0/tokens/import"), document: importing, work: .waiting(importKeys)
        ).acceptingLongBodies(APIKeyImportFields.bodyBytesMax),
    ]

    private static let rotation = EndpointDocument(
        id: "rotateAPIKey", tag: .tokens, access: .admin, role: .tokens, result: IssuedTokenFields.schema,
        summary: "Give an API key a new secret. Its ID and everything else stay the same",
        statuses: [200, 400, 404, 409])

    private static let importing = EndpointDocument(
        id: "importAPIKeys", tag: .tokens, access: .admin, result: APIKeyImportResultFields.schema,
        summary: "Import the hashes of up to \(APIKeyImportFields.keysMax) API keys. Repeating the request is safe",
        body: APIKeyImportFields.requestProperties, statuses: [200, 400, 409])

    /// The part of `POST /1.0/tokens` that creates a key.
    ///
    /// - Parameter exchange: acts through the role that allows the request, if the caller is not an administrator.
    static func create(_ body: Body<NewTokenFields>, _ exchange: Exchange) async throws(Problem) -> Body<
        IssuedTokenFields
    > {
        let secret: APIKeySecret = try secret(prefix: body.prefix)
        let requestID: RequestID? = try exchange.requestID
        do throws(MintFailure) {
            let record: RecordToken = try await exchange.member.createAPIKey(
                MintRequest(body), secret: secret, metadata: body.metadata, by: exchange.actor, requestID: requestID)
            return issued(secret, id: record.id, expiresAt: record.expiresAt)
        } catch {
            throw Problem(error)
        }
    }

    static func describe(_ key: StoredAPIKey, at now: Int64) -> Body<StoredAPIKeyFields> {
        Body<StoredAPIKeyFields> {
            ($0.apiKey, $0.prefix, $0.lastFour) = (true, key.prefix, key.lastFour)
            $0.metadata = key.metadata.flatMap { try? JSON(trusting: $0) }?.objectValue
            $0.previousExpiresAt = key.previousSecret.flatMap { now < $0.expiresAt ? $0.expiresAt : nil }
        }
    }

    private static func rotate(_ received: Exchange, _ body: Body<APIKeyRotationFields>) async throws(Problem) -> Answer
    {
        // A key that another member has just revoked must not get a secret that never works.
        do throws(ProposeError) { try await received.member.readBarrier() } catch { throw Problem(error) }
        let view: TokenView = received.member.view.tokens
        let visible: VisibleRoles = RoleAccess(exchange: received).visibleRoles(.tokens, unless: .read)
        guard let record: NamedTokenRecord = view.state.namedTokens[received.parameter("id")],
            let key: StoredAPIKey = record.apiKey, visible.includes(record.roleID)
        else { throw Problem(CommandRefusal(.apiKeyUnknown)) }
        guard StatusList.isGood(record, in: view, at: received.member.time.roughSeconds) else {
            throw Problem(CommandRefusal(.apiKeyEnded))
        }
        let secret: APIKeySecret = try secret(prefix: body.prefix ?? key.prefix)
        let change: RotateAPIKey = secret.rotation(of: record.id, overlapSeconds: body.overlapSeconds)
        let exchange: Exchange = try await RoleAccess(exchange: received).acting(.tokens, making: [change])
        let requestID: RequestID? = try exchange.requestID
        do throws(ProposeError) {
            try await exchange.member.store(
                secret, of: record.id, with: change, by: exchange.actor, requestID: requestID)
        } catch {
            throw Problem(error)
        }
        return .sync(issued(secret, id: record.id, expiresAt: record.expiresAt).json)
    }

    private static func importKeys(_ exchange: Exchange) async throws(Problem) -> Answer {
        do throws(ProposeError) { try await exchange.member.readBarrier() } catch { throw Problem(error) }
        var plan: ImportPlan = try await exchange.offLoop { try ImportPlan(exchange) }
        for part in plan.parts {
            let committed: Committed
            do throws(Problem) {
                committed = try await exchange.propose(part: part)
            } catch {
                var problem: Problem = error
                if plan.count(of: .imported) > 0 {
                    problem.message += "; \(plan.count(of: .imported)) keys of this request were imported before that"
                }
                throw problem
            }
            plan.counts = zip(plan.counts, ImportAPIKeys.counts(in: committed.result)).map { $0 + $1 }
        }
        if plan.waitsEverywhere {
            do throws(ProposeError) {
                _ = try await exchange.member.untilEverywhere(exchange.member.view.index)
            } catch {
                throw Problem(error)
            }
        }
        var result = Body<APIKeyImportResultFields>()
        (result.imported, result.alreadyStored) = (plan.count(of: .imported), plan.count(of: .alreadyStored))
        (result.revoked, result.expired) = (plan.count(of: .revoked), plan.count(of: .expired))
        return .sync(result.json)
    }

    private static func secret(prefix: String?) throws(Problem) -> APIKeySecret {
        do throws(JSONFieldError) { return try APIKeySecret(prefix: prefix) } catch { throw Problem(error) }
    }

    private static func issued(_ secret: APIKeySecret, id: String, expiresAt: Int64) -> Body<IssuedTokenFields> {
        Body { ($0.token, $0.id, $0.keyID, $0.expiresAt) = (secret.text, id, "", expiresAt) }
    }
}

/// The checked keys of an import request. Keys that would be skipped are only counted, so a repetition writes nothing.
private struct ImportPlan: Sendable {
    let parts: [ImportAPIKeys]
    let waitsEverywhere: Bool
    /// In the order of `ImportAPIKeys.Outcome`.
    var counts = [Int](repeating: 0, count: ImportAPIKeys.Outcome.allCases.count)

    init(_ exchange: Exchange) throws(Problem) {
        let body: Body<APIKeyImportFields> = try exchange.body(APIKeyImportFields.self)
        let (state, now): (TrustState, Int64) = (exchange.member.view.state, exchange.member.time.roughSeconds)
        var new: [ImportAPIKeys.Key] = []
        for (offset, entry) in (body[\.keys]?.arrayValue ?? []).enumerated() {
            let key: ImportAPIKeys.Key
            do throws(JSONFieldError) {
                key = try APIKeyEntry.key(entry, secondsMax: state.settings.apiKeySecondsMax, now: now)
            } catch {
                throw .badRequest("key \(offset + 1): \(error.message); nothing was imported")
            }
            let outcome: ImportAPIKeys.Outcome = ImportAPIKeys.outcome(of: key, in: state, at: now)
            if outcome == .imported { new.append(key) } else { counts[outcome.rawValue] += 1 }
        }
        parts = ImportAPIKeys.parts(of: new)
        waitsEverywhere = body.wait != "committed"
    }

    func count(of outcome: ImportAPIKeys.Outcome) -> Int64 { Int64(counts[outcome.rawValue]) }
}
