import Crypto
import JOSE
import MemberCore
import Tokens
import TrustStore

/// Provides signed JWTs with the IDs `t0`, `t1` and so on, and verifies them with the production `TokenJudge`.
final class SimulatedTokens {
    static let count = 400
    /// The ID of a token that is never revoked.
    static let probe = "t0"
    /// The tokens that have a record, so that the cluster tracks their use.
    static let stored: [String] = [probe, "t398"]
    static let issuer = "https://auth.example"
    static let issuedAt = MachineClock.epochMilliseconds / 1_000 - 60
    static let expiresAt = issuedAt + 86_400

    private static let secret = SecretBytes(Array(repeating: 7, count: 32))
    private static let key = require { try JWSSigningKey(.hs256, secret: secret) }
    private static let tokens = Dictionary(uniqueKeysWithValues: (0..<count).map { ("t\($0)", sign(id: "t\($0)")) })

    static var signingKey: NewSigningKey {
        NewSigningKey(kid: key.keyID, algorithm: .hs256, publicKey: nil, sealedPrivateKey: [1], start: .active)
    }

    /// The inputs of a verdict other than the token and the state.
    struct Condition: Hashable {
        let isTimeKnown: Bool
        let isFresh: Bool
        let vouches: Bool
    }

    static func record(of id: String) -> RecordToken {
        RecordToken(
            id: id, name: id, subject: "user", scopes: ["read"], keyID: key.keyID, issuedAt: issuedAt,
            expiresAt: expiresAt)
    }

    private struct Question: Hashable {
        let stateDigest: [UInt8]
        let tokenID: String
        let condition: Condition
    }

    private let keys: KeyRing
    /// Members with the same digest have the same state, so they share their verdicts.
    private var verdicts: [Question: Bool] = [:]

    init(_ state: TrustState) { keys = KeyRing.of(state, unseal: { _ in Self.secret }, unsealImported: { _ in nil }) }

    /// Returns true if the token is valid in the view's state, regardless of how fresh that state is.
    func isValid(_ tokenID: String, in view: PublishedView) -> Bool {
        isAccepted(tokenID, in: view, Condition(isTimeKnown: true, isFresh: true, vouches: true))
    }

    func isAccepted(_ tokenID: String, in view: PublishedView, _ condition: Condition) -> Bool {
        let question = Question(stateDigest: view.applied.digest.effects, tokenID: tokenID, condition: condition)
        if let known = verdicts[question] { return known }
        let token = Self.tokens[tokenID] ?? []
        let now = max(Self.issuedAt, view.state.appliedAtMilliseconds / 1_000)
        let verdict: Verdict = TokenJudge.judge(
            token.span, in: TokenView(state: view.state, keys: keys), now: now, isTimeKnown: condition.isTimeKnown,
            expecting: Expectation(), cache: nil,
            freshness: { Freshness(ageMilliseconds: nil, isFresh: condition.isFresh, vouches: condition.vouches) },
            mayVouch: \.vouches, wantKeys: { _ in }
        ).verdict
        verdicts[question] = verdict.reason == nil
        return verdict.reason == nil
    }

    private static func sign(id: String) -> [UInt8] {
        let claims: JSON = [
            "iss": .string(issuer), "sub": "user", "jti": .string(id), "iat": .integer(issuedAt),
            "exp": .integer(expiresAt), "scope": "read",
        ]
        return require { try JWSCompact.sign(payload: claims.encoded(), type: "JWT", with: key) }
    }

    private static func require<Value>(_ make: () throws -> Value) -> Value {
        do { return try make() } catch { preconditionFailure("cannot create the simulation's tokens: \(error)") }
    }
}
