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
        /// Uses from this member's previous run. Their records may not be applied here yet either.
        var restored: [UsedCredential: UTCDay] = [:]

        /// Adds the use only if the credential is stored, and the state has no use on this day or later.
        mutating func addUseIfNews(_ credential: UsedCredential, on day: UTCDay, in state: TrustState) {
            guard credential.isNews(on: day, in: state) else { return }
            used[credential] = max(day, used[credential] ?? day)
        }
    }

    package static let unconfirmedMax: Int = 4_096

    private let notes: Mutex<Notes> = Mutex(Notes())

    package init() {}

    /// Records the token, and every stored credential whose revocation or removal would invalidate it.
    package func record(_ token: VerifiedToken, in view: TokenView, now: Int64) {
        let today = UTCDay(containing: now)
        // The signature cache shares the token object between requests, so `recordedDay` skips repeated work.
        guard view.tracksUse, token.recordedDay.load(ordering: .relaxed) != today.daysSince1970 else { return }
        recordSources(of: token, in: view, now: now)
        switch token.method {
        // These tokens are never stored, so only their sources have a last use.
        case .issuer, .certificate:
            break
        case .cluster, .imported:
            if let key: PresentedAPIKey = token.apiKey {
                // `recordedDay` came from the key's record, so the state does not have this use yet.
                let credential: UsedCredential = Self.credential(of: key, id: token.tokenID)
                notes.withLock { $0.used[credential] = today }
            } else if view.state.namedTokens.contains(token.tokenID) {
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

    /// Adds the uses that this member saved when it last stopped.
    package func restore(_ uses: [UsedCredential: UTCDay]) {
        notes.withLock { $0.restored.merge(uses, uniquingKeysWith: max) }
    }

    /// Every use that has not been taken yet, including those whose records this member does not have.
    package var remaining: [UsedCredential: UTCDay] {
        let all: Notes = notes.withLock { $0 }
        let unconfirmed = all.unconfirmed.map { (UsedCredential(.token, $0.id), UTCDay(containing: $0.usedAt)) }
        return all.used.merging(all.restored, uniquingKeysWith: max).merging(unconfirmed, uniquingKeysWith: max)
    }

    /// Removes and returns the collected uses.
    ///
    /// - Parameter upToDateAt: Unix seconds. The view contains every change that was committed before this second.
    ///   It is `Int64.min` while the view has not been confirmed in this run.
    package func take(in view: TokenView, upToDateAt: Int64) -> [UsedCredential: UTCDay] {
        var taken: Notes = takeNotes(upToDateAt: upToDateAt)
        for (credential, day) in taken.restored { taken.addUseIfNews(credential, on: day, in: view.state) }
        for (id, usedAt) in taken.unconfirmed {
            taken.addUseIfNews(UsedCredential(.token, id), on: UTCDay(containing: usedAt), in: view.state)
        }
        return taken.used
    }

    /// Leaves the uses whose records may still be missing from a view that was up to date at this time.
    private func takeNotes(upToDateAt: Int64) -> Notes {
        notes.withLock { notes in
            var taken = Notes()
            taken.used = exchange(&notes.used, with: [:])

            let settledCount: Int = notes.unconfirmed.prefix { $0.usedAt < upToDateAt }.count
            taken.unconfirmed = Array(notes.unconfirmed[..<settledCount])
            notes.unconfirmed.removeFirst(settledCount)

            let isViewConfirmed = upToDateAt != .min
            if isViewConfirmed { taken.restored = exchange(&notes.restored, with: [:]) }
            return taken
        }
    }

    /// A previous secret has its own last use.
    private static func credential(of key: PresentedAPIKey, id: String) -> UsedCredential {
        guard let previous: APIKeyHash = key.previousSecret else { return UsedCredential(.token, id) }
        return UsedCredential(apiKey: id, previousSecret: previous)
    }

    /// The certificates, parent tokens and clients that `TokenRules` checks at each verification of the token.
    private func recordSources(of token: VerifiedToken, in view: TokenView, now: Int64) {
        let today = UTCDay(containing: now)
        for fingerprint in token.allCertificates {
            if let entry: TrustedCertificateRecord = view.state.certificateEntry(everNamed: fingerprint) {
                record(entry, in: view, now: now)
            }
        }
        for id in token.lineage.tokenIDs { record(UsedCredential(.token, id), in: view, on: today) }
        for id in token.secretClients {
            guard let client: OAuthClientRecord = view.state.oauthClients[id] else { continue }
            // A token does not name the secret that obtained it, so it counts for the current one. If it was issued
            // today and there are two secrets, the grant has already recorded the right one.
            let isIssuedToday: Bool = token.issuedAt.map { UTCDay(containing: $0) } == today
            if !client.formerSecrets.isEmpty, isIssuedToday, id == token.client { continue }
            record(UsedCredential(client: id, secretHash: client.secretHash), in: view, on: today)
        }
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
