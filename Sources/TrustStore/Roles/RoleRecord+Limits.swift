/// Compares single values with a role's limits. Each refusal names the limit that was exceeded.
extension RoleRecord {
    /// Refusals are stored in the replicated state, so the text that they quote is bounded.
    private static let quotedBytesMax: Int = 256

    package func require(_ permission: RolePermission) throws(CommandRefusal) {
        guard allows(permission) else { throw refusal("the permission \(permission.rawValue) is not allowed") }
    }

    /// The rule for a token, both when it is issued and at every verification.
    ///
    /// - Parameter seconds: the token's lifetime.
    package func checkToken(
        subject: String, scopes: [String], audiences: [String], seconds: Int64
    ) throws(CommandRefusal) {
        try require(.tokens)
        try checkGrant(subject: subject, scopes: scopes, audiences: audiences)
        try checkLifetime(seconds)
    }

    func checkGrant(subject: String, scopes: [String], audiences: [String]) throws(CommandRefusal) {
        try check(subject, among: limits.subjects, "subject")
        for scope in scopes {
            guard !RoleScope.isNeverDelegated(scope) else {
                throw refusal("scope \"\(Self.clipped(scope))\" cannot be issued through any role")
            }
            try check(scope, among: limits.scopes, "scope")
        }
        guard !audiences.isEmpty else {
            throw refusal("an audience is required, and must be among \(Self.text(of: limits.audiences))")
        }
        for audience in audiences { try check(audience, among: limits.audiences, "audience") }
    }

    func checkToken(_ record: NamedTokenRecord) throws(CommandRefusal) {
        try checkToken(
            subject: record.subject, scopes: record.scopes, audiences: record.audiences ?? [],
            seconds: record.expiresAt - record.issuedAt)
    }

    /// The rule for a certificate's entry, and for an enrollment token that creates one.
    package func checkCertificate(name: String, isRestricted: Bool, projects: [String]) throws(CommandRefusal) {
        try require(.certificates)
        try check(name, among: limits.subjects, "name")
        guard isRestricted else { throw refusal("the certificate must be restricted (--restricted)") }
        for project in projects { try check(project, among: limits.projects, "project") }
    }

    /// Throws if the lifetime exceeds the role's maximum. A maximum of zero means that the role has no limit.
    ///
    /// - Parameter toleranceSeconds: for a lifetime that was measured with another member's clock.
    package func checkLifetime(_ seconds: Int64, toleranceSeconds: Int64 = 0) throws(CommandRefusal) {
        guard limits.secondsMax > 0, seconds > limits.secondsMax + toleranceSeconds else { return }
        throw refusal("a lifetime of \(seconds) s is longer than the maximum of \(limits.secondsMax) s")
    }

    /// The default lifetime, shortened to the role's maximum.
    package func lifetime(default seconds: Int64) -> Int64 {
        limits.secondsMax > 0 ? min(seconds, limits.secondsMax) : seconds
    }

    package func refusal(_ reason: String) -> CommandRefusal { CommandRefusal(.roleForbids, "role \(name): \(reason)") }

    /// Throws unless a pattern matches the value. The refusal calls the value `noun`.
    func check(_ value: String, among patterns: [String], _ noun: String) throws(CommandRefusal) {
        guard !RolePattern.matches(value, anyOf: patterns) else { return }
        let quoted: String = "\(noun) \"\(Self.clipped(value))\""
        if patterns.isEmpty { throw refusal("\(quoted) is not allowed, because the role has no \(noun)s") }
        throw refusal("\(quoted) is not among \(Self.text(of: patterns))")
    }

    static func text(of patterns: [String]) -> String { clipped(patterns.joined(separator: ", ")) }

    private static func clipped(_ text: String) -> String {
        guard text.utf8.count > quotedBytesMax else { return text }
        return String(decoding: text.utf8.prefix(quotedBytesMax), as: UTF8.self) + "..."
    }
}
