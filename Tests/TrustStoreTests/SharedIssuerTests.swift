import Testing

@testable import TrustStore

@Suite("Owners in the rules of shared issuers")
struct SharedIssuerTests {
    private static let gitHub = "https://token.actions.githubusercontent.com"
    private static let gitLab = "https://gitlab.com"
    private static let google = "https://accounts.google.com"

    private static let cases: [(issuer: String, claim: String, patterns: [String], namesOwner: Bool)] = [
        (gitHub, "repository_id", ["456"], true), (gitHub, "repository_id", ["4*"], false),
        (gitHub, "repository_id", ["456", "*"], false), (gitHub, "repository", ["org/*"], true),
        (gitHub, "repository", ["*/app"], false), (gitHub, "repository", ["org*"], false),
        (gitHub, "sub", ["repo:org/**"], true), (gitHub, "sub", ["repo:org**"], false),
        (gitHub, "sub", ["**:ref:refs/heads/main"], false), (gitHub, "ref", ["refs/heads/main"], false),
        // Any repository can call a reusable workflow.
        (gitHub, "job_workflow_ref", ["org/app/**"], false),
        (gitLab, "namespace_id", ["7"], true), (gitLab, "sub", ["project_path:group/**"], true),
        (gitLab, "sub", ["project_path:*/app:**"], false), (gitLab, "ref_protected", ["true"], false),
        (google, "hd", ["example.com"], true), (google, "email", ["ann@gmail.com"], true),
        (google, "email", ["*@gmail.com"], false), (google, "email_verified", ["true"], false),
    ]

    @Test("a condition names an owner only if no other owner can meet it", arguments: cases)
    func owner(issuer: String, claim: String, patterns: [String], namesOwner: Bool) throws {
        let rule = IssuerRule(name: "rule", match: [ClaimMatch(claim, patterns)], scopes: ["deploy"], projects: [])
        #expect(try #require(SharedIssuer.named(issuer)).isOwnerNamed(by: rule) == namesOwner)
    }

    @Test("a company's own issuer needs no owner")
    func ownIssuer() {
        #expect(SharedIssuer.named("https://gitlab.example") == nil)
    }
}
