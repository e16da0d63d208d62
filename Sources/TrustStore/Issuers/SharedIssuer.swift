import HashTreeCollections

/// An issuer from which anyone can get a token for any audience. A rule for it must name an owner.
///
/// The claims are those in each provider's OpenID Connect documentation. Verdicts depend on this table, so a change to
/// it needs a feature level.
package struct SharedIssuer: Sendable {
    /// How the value of a claim identifies an owner.
    private enum Owner: Sendable {
        /// The whole value is the name or the ID of an owner, or of something that has one owner.
        case whole
        /// The owner follows one of these prefixes, and ends at a slash, at a colon, or with the value.
        case segment(after: [String])
        /// An address, or any address of a domain that does not give addresses to the public.
        case email
    }

    private let claims: [String: Owner]
    /// A condition that names an owner, for error messages.
    package let example: String

    private static let path: Owner = .segment(after: [""])
    private static let publicDomains: Set<Substring> = [
        "gmail.com", "googlemail.com", "developer.gserviceaccount.com", "appspot.gserviceaccount.com",
        "cloudbuild.gserviceaccount.com",
    ]

    private static let gitHub: SharedIssuer = SharedIssuer(
        claims: [
            "repository_id": .whole, "repository_owner_id": .whole, "repository_owner": .whole, "enterprise": .whole,
            "enterprise_id": .whole, "repository": path, "workflow_ref": path,
            "sub": .segment(after: [
                "repo:", "repository:", "repository_id:", "repository_owner:", "repository_owner_id:",
            ]),
        ], example: "repository_owner_id=ID")

    private static let gitLab: SharedIssuer = SharedIssuer(
        claims: [
            "namespace_id": .whole, "project_id": .whole, "job_namespace_id": .whole, "job_project_id": .whole,
            "user_id": .whole, "user_login": .whole, "preferred_username": .whole, "nickname": .whole,
            "namespace_path": path, "project_path": path, "job_namespace_path": path, "job_project_path": path,
            "groups": path, "groups_direct": path, "email": .email, "user_email": .email,
            "sub": .segment(after: ["project_path:", "project_id:", ""]),
        ], example: "namespace_id=ID")

    private static let google: SharedIssuer = SharedIssuer(
        claims: [
            "sub": .whole, "hd": .whole, "email": .email, "google/compute_engine/project_id": .whole,
            "google/compute_engine/project_number": .whole,
        ], example: "hd=DOMAIN")

    private static let buildkite: SharedIssuer = SharedIssuer(
        claims: [
            "organization_id": .whole, "organization_slug": .whole, "pipeline_id": .whole,
            "sub": .segment(after: ["organization:"]),
        ], example: "organization_id=ID")

    private static let terraform: SharedIssuer = SharedIssuer(
        claims: [
            "terraform_organization_id": .whole, "terraform_organization_name": .whole, "terraform_project_id": .whole,
            "terraform_workspace_id": .whole, "terraform_full_workspace": .segment(after: ["organization:"]),
            "sub": .segment(after: ["organization:"]),
        ], example: "terraform_organization_id=ID")

    private static let byURL: [String: SharedIssuer] = [
        "https://token.actions.githubusercontent.com": gitHub, "https://gitlab.com": gitLab,
        "https://accounts.google.com": google, "accounts.google.com": google,
        "https://agent.buildkite.com": buildkite, "https://app.terraform.io": terraform,
    ]

    /// Nil if the issuer with this `iss` is not known to be shared.
    package static func named(_ url: String) -> SharedIssuer? { byURL[url] }

    /// Whether the rule has a condition that only the tokens of particular owners can meet.
    package func isOwnerNamed(by rule: IssuerRule) -> Bool {
        rule.match.contains { match in
            guard let owner: Owner = claims[match.claim] else { return false }
            return match.patterns.allSatisfy { Self.pattern($0, names: owner) }
        }
    }

    private static func pattern(_ pattern: String, names owner: Owner) -> Bool {
        switch owner {
        case .whole:
            return isLiteral(pattern[...])
        case .segment(let prefixes):
            guard let prefix: String = prefixes.first(where: pattern.hasPrefix) else { return false }
            let rest: Substring = pattern.dropFirst(prefix.count)
            // Without a prefix, the text before a colon could be the name of another claim.
            let separators: String = prefix.isEmpty ? "/" : "/:"
            let name: Substring = rest.prefix { !separators.contains($0) }
            return isLiteral(name) && !name.contains(":")
        case .email:
            let domain: Substring = pattern.split(separator: "@", omittingEmptySubsequences: false).last ?? ""
            let isOwnDomain: Bool = pattern.contains("@") && isLiteral(domain) && !publicDomains.contains(domain)
            return isOwnDomain || isLiteral(pattern[...])
        }
    }

    private static func isLiteral(_ text: Substring) -> Bool { !text.isEmpty && !text.utf8.contains(UInt8(ascii: "*")) }
}

extension IssuerRecord {
    /// Whether anyone could get a token that meets the rule's conditions.
    package func lacksOwner(_ rule: IssuerRule) -> Bool { SharedIssuer.named(issuer)?.isOwnerNamed(by: rule) == false }
}

extension Step {
    /// A cached token keeps what the rules granted it, until its issuer has a new version.
    mutating func expireCachedGrants() {
        for var record in state.issuers.values.sorted(by: { $0.name < $1.name }) {
            record.version = index
            put(record)
        }
    }
}
