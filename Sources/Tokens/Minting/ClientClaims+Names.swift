import JOSE
package import TrustStore

extension ClientClaims {
    /// The claims that the minter writes, and those that members interpret in the tokens of a trusted issuer. They are in
    /// lowercase, because some JSON libraries, such as Go's, match names regardless of case.
    private static let reservedNames: Set<String> = Set(
        MintRequest.reservedClaims.map { $0.lowercased() } + ["projects", "sid", "auth_time", "events"])
    /// Leaves room for the claims of later versions.
    private static let reservedPrefix: String = "credence_"

    /// Why a client cannot have these claims, as the predicate of a sentence. Nil if it can.
    package var flaw: String? {
        if let exceededLimit { return exceededLimit }
        for claim in object.members {
            // Uppercasing first also folds letters such as the long s.
            let name: String = claim.name.uppercased().lowercased()
            if name.isEmpty { return "must not contain an empty name" }
            if Self.reservedNames.contains(name) || name.hasPrefix(Self.reservedPrefix) {
                return "must not contain \(QuotedText.quoted(claim.name)), which Credence reserves"
            }
            if claim.value == .null { return "must have a value for \(QuotedText.quoted(claim.name)), or omit it" }
        }
        return RoundedIntegers.flaw(in: .object(object))
    }
}
