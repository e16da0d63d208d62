import JOSE
import TrustStore

/// Limits that several requests share.
package enum RequestLimits {
    /// A certificate with its chain, a signing request or a private key, as text.
    package static let certificateBytesMax: Int = 64 << 10
    /// This exceeds the longest valid token, so that a longer one gets a verdict instead of an error.
    package static let tokenBytesMax: Int = 64 << 10
    /// The number of claims that a service can ask a member to return.
    package static let claimsMax: Int = 32
}

extension FieldKind<String> {
    /// A name or another short text that is not empty.
    static var text: Self { .string(min: 1, max: StateLimits.textBytesMax) }
    static var certificate: Self { .string(max: RequestLimits.certificateBytesMax) }

    static var wait: Self {
        string.checked {
            PropagationWait($0) == nil ? "must be committed or everywhere, or a duration such as 2s" : nil
        }
    }

    static var signingAlgorithm: Self {
        string.checked {
            SigningKeyAlgorithm(rawValue: $0) == nil ? "must be one of \(SigningKeyAlgorithm.namesText)" : nil
        }
    }
}

extension FieldKind<[String]> {
    static var patterns: Self { .strings(max: RoleLimits.patternsMax) }
    static var projects: Self { .strings(max: StateLimits.projectsMax) }
    static var audiences: Self { .strings(max: StateLimits.audiencesMax, each: StateLimits.textBytesMax) }

    static var scopeNames: Self {
        strings(max: StateLimits.scopesMax, each: StateLimits.scopeBytesMax).checked { scopes in
            scopes.allSatisfy(ScopeToken.isValid)
                ? nil
                : "must contain only scope names of printable ASCII characters, without spaces, quotes or backslashes"
        }
    }
}

extension FieldKind<Int64> {
    static var unixSeconds: Self { .integer(0...(StateLimits.timeMillisecondsMax / 1_000)) }
    /// A number of seconds.
    static var duration: Self { .integer(0...StateLimits.secondsMax) }
}
