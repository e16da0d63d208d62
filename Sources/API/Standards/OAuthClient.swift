import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// The authenticated caller of the token endpoint, and what it may request.
struct OAuthClient {
    /// The fingerprint of a certificate, the ID of a client with a secret, or the subject of an external token.
    let id: String
    /// The scopes that the client's own tokens may have. Nil for a client that may issue any token.
    let scopes: ScopeSet?
    /// The scopes of a token whose request names none.
    let scopesUnasked: [String]
    /// The scopes that the client may keep when it exchanges a token. Nil for all of that token's scopes.
    let scopesOfExchange: ScopeSet?
    /// Whether the client may exchange a token for one with a different audience.
    let choosesAudience: Bool
    /// The fingerprint of the certificate with which the client authenticated.
    let certificate: String?
    /// The certificate chain that the client's tokens carry as a claim. Nil unless a trusted CA admitted the client
    /// without a trust store entry.
    let certificatesClaim: JSON?
    /// Patterns for the audiences of the tokens that the client may exchange for one of its own audiences.
    private(set) var exchangeFrom: [String] = []
    /// Set for a client that authenticated with a secret.
    private var record: OAuthClientRecord?
    /// Set for a client that authenticated with a certificate.
    private var entry: TrustedCertificateRecord?

    /// An unrestricted certificate is an administrator and may request any scope, but gets only `read` by default. A
    /// restricted certificate gets a token that identifies it and has no scopes.
    init(_ record: TrustedCertificateRecord, certificates: JSON? = nil) {
        id = record.fingerprint
        scopes = record.isRestricted ? ScopeSet([]) : nil
        scopesUnasked = record.isRestricted ? [] : ["read"]
        scopesOfExchange = nil
        choosesAudience = !record.isRestricted
        certificate = record.fingerprint
        certificatesClaim = certificates
        entry = record
    }

    init(_ record: OAuthClientRecord) {
        let permitted = ScopeSet(record.scopes)
        id = record.id
        scopes = permitted
        scopesUnasked = record.scopes
        scopesOfExchange = permitted
        choosesAudience = permitted.permits("admin")
        certificate = nil
        certificatesClaim = nil
        self.record = record
        exchangeFrom = record.exchangeFrom ?? []
    }

    /// A caller whose only credential is a token from a trusted external issuer.
    init(holderOf token: VerifiedToken) {
        id = token.subject
        scopes = token.scopes
        scopesUnasked = token.scopes.names
        scopesOfExchange = token.scopes
        choosesAudience = true
        certificate = nil
        certificatesClaim = nil
    }

    var chosenID: String? { record?.chosenID }

    /// The role through which the client was created.
    func role(in state: TrustState) -> RoleRecord? { record?.roleID.flatMap { state.roles[$0] } }

    /// The claims that an administrator has fixed for the client's own tokens.
    var fixedClaims: JSONObject { record?.claims?.object ?? JSONObject() }

    /// The `typ` header of a token whose request names no type.
    var defaultTokenType: MintRequest.TokenType { record?.tokenType == .jwt ? .jwt : .accessToken }

    /// Nil if the client itself may name any audience. The rules of an external token are checked separately.
    func limit(in state: TrustState) -> AudienceLimit? {
        if let entry { return AudienceLimit(of: entry, in: state) }
        return record.flatMap { AudienceLimit(listed: $0.audiences, in: state) }
    }

    /// Whether the client may exchange `token` for one with these audiences.
    ///
    /// A token without an audience is rejected by every service that checks for its own, so an exchange must not add one. The exception
    /// is the cluster's own, which such an exchange gets by default.
    func mayRequest(_ audiences: [String], inExchangeFor token: VerifiedToken, in view: TokenView) -> Bool {
        let allowed =
            token.audiences == nil ? [view.state.cluster?.issuer].compactMap(\.self) : view.trustedAudiences(of: token)
        return choosesAudience || audiences.allSatisfy { wanted in allowed.contains { $0.hasSameBytes(as: wanted) } }
    }

    /// The scopes of a token that this client may have too.
    func share(of scopes: ScopeSet) -> [String] {
        scopesOfExchange.map(scopes.common) ?? scopes.names
    }
}
