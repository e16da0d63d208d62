import Bodies
import JOSE

/// Evaluates the check that a member makes after it has revoked tokens.
enum RevocationCheck {
    /// Throws unless the member found all `count` tokens revoked.
    static func require(_ response: Body<RevocationResultFields>, count: Int) throws(CommandFailure) {
        let confirmed: Int64 = response.confirmed ?? 0
        guard confirmed < count else { return }
        throw .refused(
            "the revocation was committed, but a check afterwards found only \(confirmed) of \(count) tokens revoked. "
                + Table.printable(response.warnings?.first ?? "Run the command again."))
    }

    /// The closing message for a list of IDs.
    ///
    /// - Parameter stored: How many IDs belong to stored tokens.
    static func summary(count: Int, stored: Int) -> String {
        let ids = count == 1 ? "1 token ID" : "\(count) token IDs"
        let confirmed = "Confirmed: \(ids) \(count == 1 ? "is" : "are") on the revocation list."
        guard stored < count else { return confirmed }
        return confirmed + " No stored token matches \(count - stored) of them, which is normal for unnamed tokens."
    }
}
