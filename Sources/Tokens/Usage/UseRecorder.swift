internal import HashTreeCollections
internal import JOSE
internal import Synchronization
package import TrustStore

/// Collects the credentials that a member's request threads accept, until the cluster loop takes them.
///
/// A request takes the lock only if the replicated state does not have the credential's use for today yet.
package final class UseRecorder: Sendable {
    private struct Notes: Sendable {
        /// At most one entry for each stored credential.
        var used: [UsedCredential: UTCDay] = [:]
        /// Tokens whose record may be committed but not applied here yet, in order of use.
        var unconfirmed: [(id: String, usedAt: Int64)] = []
    }

    package static let unconfirmedMax: Int = 4_096

    private let notes: Mutex<Notes> = Mutex(Notes())

    package init() {}

    package func record(_ token: VerifiedToken, in view: TokenView, now: Int64) {
        let today = UTCDay(containing: now)
        guard view.tracksUse, token.recordedDay.load(ordering: .relaxed) != today.daysSince1970 else { return }
        switch token.method {
        case .issuer:
            break
        case .certificate:
            if let entry: TrustedCertificateRecord = view.state.certificateEntry(everNamed: token.keyID) {
                record(entry, in: view, now: now)
            }
        case .cluster, .imported:
            if view.state.namedTokens.keys.contains(token.tokenID) {
                record(UsedCredential(.token, token.tokenID), in: view, on: today)
            } else if Self.isIssuedWithRecord(token) {
                guard recordUnconfirmed(token.tokenID, now: now) else { return }
            }
        }
        token.recordedDay.store(today.daysSince1970, ordering: .relaxed)
    }

    package func record(_ certificate: TrustedCertificateRecord, in view: TokenView, now: Int64) {
        let today = UTCDay(containing: now)
        guard view.tracksUse, certificate.lastUsedOn != today else { return }
        record(UsedCredential(.certificate, certificate.firstFingerprint), in: view, on: today)
    }

    package func record(client: String, secretHash: [UInt8], in view: TokenView, now: Int64) {
        guard view.tracksUse else { return }
        record(UsedCredential(client: client, secretHash: secretHash), in: view, on: UTCDay(containing: now))
    }

    /// Removes and returns the collected uses.
    ///
    /// - Parameter upToDateAt: Unix seconds. The view contains every change that was committed before this second.
    package func take(in view: TokenView, upToDateAt: Int64) -> [UsedCredential: UTCDay] {
        var taken: Notes = notes.withLock { notes in
            let settled: Int = notes.unconfirmed.prefix { $0.usedAt < upToDateAt }.count
            defer { notes.unconfirmed.removeFirst(settled) }
            return Notes(used: exchange(&notes.used, with: [:]), unconfirmed: Array(notes.unconfirmed[..<settled]))
        }
        for (id, usedAt) in taken.unconfirmed {
            let (token, day): (UsedCredential, UTCDay) = (UsedCredential(.token, id), UTCDay(containing: usedAt))
            if token.isNews(on: day, in: view.state) { taken.used[token] = max(day, taken.used[token] ?? day) }
        }
        return taken.used
    }

    private func record(_ credential: UsedCredential, in view: TokenView, on day: UTCDay) {
        if credential.isNews(on: day, in: view.state) { notes.withLock { $0.used[credential] = day } }
    }

    /// - Returns: false if the queue is full. The token's next request then tries again.
    private func recordUnconfirmed(_ id: String, now: Int64) -> Bool {
        notes.withLock { notes in
            guard notes.unconfirmed.count < Self.unconfirmedMax else { return false }
            notes.unconfirmed.append((id, now))
            return true
        }
    }

    /// A token is valid by its signature, so a member can accept it before applying the entry that stores it.
    /// Stored tokens have a `status` claim, except for admin tokens in the format of Forest and Lotus.
    private static func isIssuedWithRecord(_ token: VerifiedToken) -> Bool {
        token.method == .imported ? token.scopes.permits(ScopeSet.administration) : token.claims["status"] != nil
    }
}
