import JOSE
import Testing

@testable import API

/// The recipes of docs/guides/issuers.md. The tokens and keys are mocks that follow each provider's documentation.
@Suite("Provider recipes", .timeLimit(.minutes(30)))
struct ProviderRecipeTests {
    private struct Recipe {
        let provider: String
        let issuer: String
        var settings: JSONObject = [:]
        var jwk: JSONObject = [:]
        /// Another key in the key set, which must not verify tokens.
        var otherJWK: JSONObject?
        var header: JSONObject = [:]
        let match: JSON
        let claims: JSONObject
        /// Changes to the claims that describe a caller who must be rejected.
        let outsider: JSONObject
    }

    private static let signIn: JSONObject = ["audiences": .null, "client_id": "credence"]

    private static let recipes: [Recipe] = [
        Recipe(
            provider: "Keycloak", issuer: "https://sso.example/realms/corp", settings: signIn,
            otherJWK: ["kid": "k2", "use": "enc", "alg": "RSA-OAEP"], match: ["groups": "/operators"],
            claims: [
                "aud": "credence", "azp": "credence", "typ": "ID", "sid": "s1", "groups": ["/staff", "/operators"],
            ],
            outsider: ["groups": ["/staff/operators"]]),
        Recipe(
            provider: "Entra ID", issuer: "https://login.microsoftonline.com/TENANT_ID/v2.0", settings: signIn,
            jwk: ["alg": .null, "x5t": "AAAA", "issuer": "https://login.microsoftonline.com/TENANT_ID/v2.0"],
            match: ["roles": "Credence.Admin"],
            claims: ["aud": "credence", "tid": "TENANT_ID", "oid": "o1", "ver": "2.0", "roles": ["Credence.Admin"]],
            outsider: ["roles": .null]),
        Recipe(
            provider: "Okta", issuer: "https://corp.okta.com", settings: signIn, header: ["typ": .null],
            match: ["groups": "operators"],
            claims: ["aud": "credence", "ver": 1, "amr": ["pwd"], "groups": ["Everyone", "operators"]],
            outsider: ["groups": ["Everyone"]]),
        Recipe(
            provider: "Auth0", issuer: "https://corp.eu.auth0.com/",
            settings: ["audiences": ["https://credence.example"]],
            match: ["scope": "deploy:app"],
            claims: [
                "aud": "https://credence.example", "sub": "c1@clients", "azp": "c1", "gty": "client-credentials",
                "scope": "read:app deploy:app",
            ], outsider: ["scope": "read:app undeploy:app"]),
        Recipe(
            provider: "Google", issuer: "https://accounts.google.com", settings: signIn,
            match: ["hd": "example.com", "email_verified": "true"],
            claims: [
                "aud": "credence", "azp": "credence", "hd": "example.com", "email": "ann@example.com",
                "email_verified": true,
            ],
            outsider: ["hd": .null]),
        Recipe(
            provider: "Dex", issuer: "https://dex.example", settings: signIn, header: ["typ": .null],
            match: ["groups": "operators"],
            claims: ["aud": "credence", "at_hash": "h", "email_verified": true, "groups": ["operators"]],
            outsider: ["groups": []]),
        Recipe(
            provider: "Authelia", issuer: "https://auth.example.com", settings: signIn, match: ["groups": "operators"],
            claims: ["aud": ["credence"], "azp": "credence", "amr": ["pwd"], "groups": ["operators"]],
            outsider: ["groups": .null]),
        Recipe(
            provider: "Cognito", issuer: "https://cognito-idp.eu-west-1.amazonaws.com/POOL_ID",
            settings: ["audiences": ["CLIENT_ID"], "audience_claim": "client_id"], jwk: ["kid": "a+b/c="],
            header: ["typ": .null, "kid": "a+b/c="], match: ["token_use": "access", "scope": "shop/deploy"],
            claims: [
                "aud": .null, "client_id": "CLIENT_ID", "token_use": "access", "scope": "shop/read shop/deploy",
                "version": 2,
            ],
            outsider: ["client_id": "OTHER"]),
        Recipe(
            provider: "GitHub Actions", issuer: "https://token.actions.githubusercontent.com", jwk: ["x5t": "AAAA"],
            header: ["x5t": "AAAA"], match: ["repository_id": "456", "ref": "refs/heads/*"],
            claims: [
                "sub": "repo:org@123/app@456:ref:refs/heads/main", "repository": "org/app", "repository_id": "456",
                "ref": "refs/heads/main",
            ],
            outsider: ["repository_id": "789"]),
        Recipe(
            provider: "GitLab", issuer: "https://gitlab.example",
            match: ["project_id": "456", "ref_protected": "true"],
            claims: [
                "sub": "project_path:org/app:ref_type:branch:ref:main", "project_id": "456",
                "ref_protected": "true",
            ],
            outsider: ["ref_protected": "false"]),
        Recipe(
            provider: "Kubernetes", issuer: "https://kubernetes.default.svc.cluster.local", header: ["typ": .null],
            match: ["kubernetes.io/namespace": "shop", "kubernetes.io/serviceaccount/name": "deployer"],
            claims: [
                "aud": ["credence.example"], "sub": "system:serviceaccount:shop:deployer",
                "kubernetes.io": ["namespace": "shop", "serviceaccount": ["name": "deployer", "uid": "u1"]],
            ], outsider: ["kubernetes.io": ["namespace": "test", "serviceaccount": ["name": "deployer"]]]),
        Recipe(
            provider: "SPIRE", issuer: "https://spire.example", jwk: ["use": "jwt-svid", "alg": .null],
            otherJWK: ["use": "x509-svid", "kid": .null, "alg": .null], header: ["typ": "JOSE"],
            match: ["sub": "spiffe://example.org/shop/*"],
            claims: ["aud": ["credence.example"], "sub": "spiffe://example.org/shop/app"],
            outsider: ["sub": "spiffe://example.org/test/app"]),
    ]

    @Test("Each recipe accepts and exchanges the provider's token, and rejects an outsider and another key")
    func recipes() async throws {
        let signer = try MockTokenIssuer(.rs256)
        let other = try MockTokenIssuer(.rs256)
        try await ServedMember.with(strangers: .init(perSecond: 1_000, burst: 1_000, sourcesMax: 16)) {
            served async throws in
            for recipe in Self.recipes {
                var settings = recipe.settings
                var claims = recipe.claims
                let keys: [JSON] =
                    try [recipe.otherJWK].compactMap(\.self).map(other.jwk) + [try signer.jwk(recipe.jwk)]
                settings["issuer"] = .string(recipe.issuer)
                settings["keys"] = ["keys": .array(keys)]
                claims["iss"] = .string(recipe.issuer)
                // Only the token of a sign-in can be exchanged for the cluster. The others get the service's audience.
                let rule: JSON = [
                    "match": recipe.match, "scopes": ["deploy"], "audiences": ["deploy.example", "@cluster"],
                ]
                _ = try await served.operate("POST", "/1.0/issuers", try signer.settings(settings))
                _ = try await served.operate("POST", "/1.0/issuers/corp/rules", rule)

                let token: String = try signer.token(header: recipe.header, claims)
                let exchanged: Reception = try await MockTokenIssuer.exchange(token, served)
                #expect(try await MockTokenIssuer.verdict(token, served)["valid"] == true, "\(recipe.provider)")
                #expect(exchanged.json["scope"] == "deploy", "\(recipe.provider): \(exchanged)")

                var header: JSONObject = recipe.header
                header["kid"] = .null
                let forged: String = try other.token(header: header, claims)
                for member in recipe.outsider.members { claims[member.name] = member.value }
                for bad in [forged, try signer.token(header: recipe.header, claims)] {
                    #expect(try await MockTokenIssuer.verdict(bad, served)["valid"] == false, "\(recipe.provider)")
                }
                _ = try await served.operate("DELETE", "/1.0/issuers/corp")
            }
        }
    }
}
