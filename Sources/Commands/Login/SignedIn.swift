import JOSE
import SignIn

/// A user's sign-in to one cluster, and the data needed to renew it.
struct SignedIn: Equatable {
    let provider: SignInProvider
    /// The OAuth client secret for the provider. Most clients have none.
    let secret: String?
    /// The user's identity in the cluster, for display.
    var user: String
    /// The token that the cluster issued.
    var token: String
    /// The token's expiry time, in Unix seconds on this machine's clock.
    var endsAt: Int64
    /// The provider's refresh token, or nil if it issued none.
    var refreshToken: String?
    let place: ClusterPlace

    /// A token that expires within this margin is renewed first, to allow for request latency and clock skew.
    static let marginSeconds: Int64 = 30

    /// The parameters that tell the cluster which sign-in a renewal continues. Each renewed token inherits the start time in `parent_iat`.
    var historyForm: [(name: String, value: String)] {
        let claims = TokenArgument.claims(token)
        // Without the claim, zero makes the sign-in older than every revocation, so any that applies ends it.
        let startedAt = claims?["parent_iat"]?.integerValue ?? 0
        return [("signed_in_at", String(max(0, startedAt))), ("previous_token_id", claims?["jti"]?.stringValue ?? "")]
    }

    func needsRenewal(at now: Int64) -> Bool { endsAt - now <= Self.marginSeconds }
}

extension SignedIn {
    private static let tokenBytesMax = 64 << 10
    private static let placesMax = 64

    init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        self.init(
            provider: try SignInProvider(json: try reader.value("provider")),
            secret: try reader.optionalString("client_secret"),
            user: try reader.string("user"), token: try reader.string("token", max: Self.tokenBytesMax),
            endsAt: try reader.integer("ends_at"),
            refreshToken: try reader.optionalString("refresh_token", max: Self.tokenBytesMax),
            place: ClusterPlace(
                addresses: try reader.strings("addresses", max: Self.placesMax),
                fingerprints: try reader.strings("fingerprints", max: Self.placesMax),
                ownFingerprints: try reader.optionalStrings("own_fingerprints", max: Self.placesMax) ?? []))
        try reader.finish(unknown: .ignore)
    }

    var json: JSON {
        var object: JSONObject = [
            "provider": provider.json, "user": .string(user), "token": .string(token), "ends_at": .integer(endsAt),
            "addresses": .strings(place.addresses), "fingerprints": .strings(place.fingerprints),
            "own_fingerprints": .strings(place.ownFingerprints),
        ]
        object["client_secret"] = secret.map(JSON.string)
        object["refresh_token"] = refreshToken.map(JSON.string)
        return .object(object)
    }
}
