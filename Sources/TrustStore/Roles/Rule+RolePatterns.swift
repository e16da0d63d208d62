import JOSE

extension Rule<[String]> {
    static var rolePatterns: Self {
        Self { (patterns, field) throws(CommandRefusal) in
            guard patterns.count <= RoleLimits.patternsMax else {
                throw .invalid(field, "must contain at most \(RoleLimits.patternsMax) patterns")
            }
            for pattern in patterns {
                guard (1...ClaimPattern.bytesMax).contains(pattern.utf8.count) else {
                    throw .invalid(field, "must contain patterns of 1 to \(ClaimPattern.bytesMax) bytes")
                }
                try Check.text(pattern, field)
            }
        }
    }

    /// A wildcard can only follow a prefix such as `shop:`, so it never matches one of the standard scopes.
    static var roleScopePatterns: Self {
        Self { (patterns, field) throws(CommandRefusal) in
            try Self.rolePatterns.check(patterns, field)
            for pattern in patterns {
                guard ScopeToken.isValid(pattern) else {
                    throw .invalid(field, "must contain printable ASCII without spaces, quotes or backslashes")
                }
                guard !RoleScope.isNeverDelegated(pattern) else {
                    throw .invalid(field, "must not contain admin or a scope that begins with role:")
                }
                let prefix: Substring.UTF8View = pattern.utf8.prefix { $0 != UInt8(ascii: "*") }
                let hasWildcard: Bool = prefix.count < pattern.utf8.count
                let hasTextAndColon: Bool = prefix.dropFirst().contains(UInt8(ascii: ":"))
                if hasWildcard, !hasTextAndColon {
                    throw .invalid(field, "must have text and a colon before any wildcard, as in shop:*")
                }
            }
        }
    }
}
