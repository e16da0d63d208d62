package import TrustStore

/// Whether members accept a stored token, or else the most lasting reason why they do not.
package enum TokenStatus: String, Sendable, CaseIterable {
    case active, expired, revoked, disabled, suspended

    package init(of record: NamedTokenRecord, in view: TokenView, at now: Int64) {
        if record.expiresAt <= now {
            self = .expired
        } else if !StatusList.isGood(record, in: view, at: now) {
            self = .revoked
        } else if record.apiKey?.disabled != nil {
            self = .disabled
        } else {
            self = view.state.suspension(of: record.subject) == nil ? .active : .suspended
        }
    }
}
