/// Decides whether a certificate, an enrollment token or a CA is restricted. Only `"restricted": false` makes an
/// administrator.
enum Restriction {
    static func ofNewEntry(_ requested: Bool?, projects: [String]?) throws(Problem) -> Bool {
        let isRestricted: Bool = requested ?? true
        try check(isRestricted: isRestricted, projects: projects, current: [])
        return isRestricted
    }

    /// Projects have no effect on an administrator, so a caller that adds one expects a restriction.
    ///
    /// - Parameter isRestricted: The value after the change.
    static func check(isRestricted: Bool, projects: [String]?, current: [String]) throws(Problem) {
        guard !isRestricted, !(projects ?? []).allSatisfy(current.contains) else { return }
        throw .field(
            "projects",
            "would not limit an unrestricted client, which is a cluster administrator; omit them, or restrict the client with --restricted (\"restricted\": true)"
        )
    }
}
