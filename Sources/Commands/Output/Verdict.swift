import Tokens

/// Separates "the member cannot decide" from "the credential is invalid" in the response of a verification.
enum Verdict {
    /// Throws if the rejection reason is a condition of the member, such as `member_stale`. Exit code 4 tells a script
    /// to discard the credential, so it is not used when the member cannot decide.
    static func requireDecided(_ code: String?) throws(CommandFailure) {
        guard let reason = code.flatMap(RejectionReason.init(rawValue:)), reason.isOfMember
        else { return }
        throw .refused(
            "this member cannot determine whether the credential is valid (\(reason.rawValue)). "
                + "Try another member, or run `credence doctor`.")
    }
}
