import Cluster
import Crypto
import HTTP
import Intake
import JOSE
import TrustStore

/// The fields shared by the POST and PATCH bodies of an issuer. A PATCH leaves absent fields unchanged.
struct IssuerSettingsBody {
    let audiences: [String]?
    let clientID: String?
    /// DER-encoded CA certificates. Empty to use the system CAs.
    let authorities: [[UInt8]]?
    /// Empty to use the URL from the discovery document.
    let keysURL: String?
    let keys: IssuerKeyList?
    /// Empty to remove the setting.
    let audienceClaim: String?
    let subjectClaim: String?
    let refreshSeconds: Int64?
    /// Empty for the standard location.
    let discoveryURL: String?
    /// Empty for the default scopes.
    let loginScopes: [String]?

    static let fields: [EndpointDocument.Field] = [
        .optional(
            "client_id", .string,
            "OAuth client ID with which users sign in at the issuer. It is also accepted as an audience."),
        .optional(
            "ca", .string,
            "CA certificate (PEM) for verifying the issuer's server. If empty, the system CAs are used."),
        .optional(
            "discovery_url", .string,
            "URL of the OpenID Connect discovery document. If empty, ISSUER/.well-known/openid-configuration is used."),
        .optional(
            "login_scopes", .strings,
            "Scopes that a sign-in requests from the issuer, in addition to openid. If empty: profile, email and offline_access, if the issuer supports them."
        ),
        .optional(
            "audience_claim", .string,
            "Claim that is checked against the audiences if a token has no aud, such as client_id. If empty, aud is required."
        ),
        .optional(
            "subject_claim", .string,
            "Claim that is used as the subject if a token has no sub. If empty, sub is required."),
        .optional(
            "keys_url", .string,
            "JWKS URL, for an issuer without a discovery document. If empty, OpenID Connect discovery is used."),
        .optional(
            "keys", .object,
            "Public keys of an issuer that no member can reach, as a JWKS object or a string of PEM keys."),
        .optional(
            "refresh_seconds", .integer,
            "Interval between key fetches in seconds, 10 to 604800. Default: \(IssuerRecord.refreshSecondsDefault)."),
    ]

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        audiences = try reader.optionalStrings(
            "audiences", max: StateLimits.audiencesMax, each: StateLimits.textBytesMax)
        clientID = try reader.optionalString("client_id", max: StateLimits.textBytesMax)
        authorities = try reader.optionalString(
            "ca", max: StateLimits.issuerAuthoritiesMax * StateLimits.blobBytesMax * 2
        ).map { (text) throws(JSONFieldError) in
            guard !text.isEmpty else { return [] }
            do throws(CertificateFile.Flaw) { return try CertificateFile(sent: text).certificates.map(\.der) } catch {
                throw reader.error("ca", "must be a CA certificate in PEM format: \(error)")
            }
        }
        keysURL = try reader.optionalString("keys_url", max: StateLimits.issuerBytesMax)
        keys = try reader.optionalValue("keys").map { (json) throws(JSONFieldError) in
            do throws(PublicKeyFile.Flaw) {
                let file =
                    if case .string(let text) = json { try PublicKeyFile(Array(text.utf8)) } else {
                        try PublicKeyFile(json)
                    }
                // The command line sends only usable public keys, and lists the others here.
                let skipped = (json["skipped_keys"]?.arrayValue ?? []).map {
                    SkippedIssuerKey($0["reason"]?.stringValue ?? "", isForOtherUse: $0["other_use"] == true)
                }
                return IssuerKeyList(file, skipped: skipped)
            } catch {
                throw reader.error("keys", "cannot be used: \(error)")
            }
        }
        audienceClaim = try reader.optionalString("audience_claim", max: ClaimPath.bytesMax)
        subjectClaim = try reader.optionalString("subject_claim", max: ClaimPath.bytesMax)
        refreshSeconds = try reader.optionalInteger("refresh_seconds", in: 0...IssuerRecord.refreshRange.upperBound)
        discoveryURL = try reader.optionalString("discovery_url", max: StateLimits.issuerBytesMax)
        if let discoveryURL, !discoveryURL.isEmpty {
            do throws(WebURLFlaw) { _ = try WebURL(discoveryURL) } catch {
                throw reader.error("discovery_url", error.description)
            }
        }
        loginScopes = try reader.optionalStrings(
            "login_scopes", max: StateLimits.scopesMax, each: StateLimits.scopeBytesMax)
        guard loginScopes?.allSatisfy(ScopeToken.isValid) ?? true else {
            throw reader.error(
                "login_scopes",
                "must contain only scope names of printable ASCII characters, without spaces, quotes or backslashes")
        }
        guard keys == nil || keysURL == nil else { throw reader.error("keys", "cannot be combined with keys_url") }
    }

    /// The audiences to store. They include the sign-in client ID, because it is the audience of users' ID tokens. A
    /// replaced client ID is removed from the existing audiences.
    func allAudiences(beside former: IssuerRecord? = nil) -> [String]? {
        guard let clientID = clientID ?? former?.clientID else { return audiences }
        let named = audiences ?? former?.audiences.filter { $0 == clientID || $0 != former?.clientID } ?? []
        return clientID.isEmpty || named.contains(clientID) ? named : named + [clientID]
    }
}

struct NewIssuerBody {
    let name: String
    let issuer: String
    let settings: IssuerSettingsBody

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        name = try reader.string("name", max: StateLimits.textBytesMax).lowercased()
        guard IssuerName.isValid(name) else { throw reader.error("name", IssuerName.rule) }
        issuer = try reader.string("issuer", min: 1, max: StateLimits.issuerBytesMax)
        settings = try IssuerSettingsBody(&reader)
        guard settings.allAudiences()?.isEmpty == false else {
            throw reader.error(
                "audiences",
                "must list the audiences (aud) to accept, so that tokens issued for other services are rejected"
            )
        }
    }
}

struct IssuerRuleBody {
    let rule: IssuerRule

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        let name = try reader.optionalString("name", max: StateLimits.textBytesMax)?.lowercased() ?? ""
        guard name.isEmpty || IssuerName.isValid(name) else { throw reader.error("name", IssuerName.rule) }
        guard case .object(let claims) = try reader.value("match") else {
            throw reader.error("match", "must be an object that maps claim names to required values")
        }
        var match: [ClaimMatch] = []
        for member in claims.members {
            let patterns =
                member.value.arrayValue?.compactMap(\.stringValue) ?? member.value.stringValue.map { [$0] } ?? []
            guard !patterns.isEmpty, patterns.count == member.value.arrayValue?.count ?? 1 else {
                throw reader.error("match.\(member.name)", "must be a string or an array of strings")
            }
            match.append(ClaimMatch(member.name, patterns))
        }
        let scopes = try reader.strings("scopes", max: StateLimits.scopesMax, each: StateLimits.scopeBytesMax)
        guard scopes.allSatisfy(ScopeToken.isValid) else {
            throw reader.error(
                "scopes",
                "must contain only scope names of printable ASCII characters, without spaces, quotes or backslashes")
        }
        rule = IssuerRule(
            name: name, match: match, scopes: scopes,
            projects: try reader.optionalStrings("projects", max: StateLimits.projectsMax) ?? [])
    }
}

/// The body of a PATCH of an issuer.
struct IssuerChangeBody {
    let settings: IssuerSettingsBody
    /// The complete list of rules, or nil to keep the current one.
    let rules: [IssuerRule]?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        settings = try IssuerSettingsBody(&reader)
        let elements: [JSON]? = try reader.optionalArray("rules", max: StateLimits.issuerRulesMax)
        rules = try elements?.enumerated().map { (position, element) throws(JSONFieldError) in
            var reader: JSONObjectReader = try JSONObjectReader(element, context: "rules[\(position)]")
            var rule: IssuerRule = try IssuerRuleBody(&reader).rule
            rule.version =
                try reader.optionalInteger("version", in: 1...IssuerRule.newestVersion) ?? IssuerRule.newestVersion
            try reader.finish()
            return rule
        }
    }
}
