import Crypto
import Tokens
import TrustStore

/// One fetch of a CA's complete CRL and of the delta CRL that it announces. Each takes effect even if the other fails.
struct RevocationListFetch: Sendable {
    /// For the complete CRL: name, connection, redirects, and all of the list.
    static let timeout: Duration = .seconds(30)

    /// For the fetch that a change of the URL waits for. Clients wait 30 seconds for that change.
    static let firstTimeout: Duration = .seconds(10)

    private static let deltaTimeout: Duration = .seconds(10)
    /// The longest time for which a delta CRL may hold up a complete CRL.
    private static let urgentDeltaTimeout: Duration = .seconds(2)
    private static let urgentSeconds: Int64 = 60
    private static let deltaURLsMax: Int = 4

    let authority: AuthorityRecord
    private(set) var file = RevocationListFile()
    private var complete: RevocationList?
    /// Why the complete CRL is not active.
    private(set) var error: RevocationListFetchError?
    private(set) var result = FetchedRevocationList(list: nil, isNew: false)
    /// True if a location of the delta CRL failed, even though another one may have responded.
    private var hasFailedLocation: Bool = false
    let importer: RevocationListImporter
    private let cache: RevocationListCache
    /// The CA's CRL when the fetch began.
    private let stored: RevocationListContents?

    /// Downloads and verifies the complete CRL.
    init(of authority: AuthorityRecord, into importer: RevocationListImporter, cache: RevocationListCache = RevocationListCache(), timeout: Duration = Self.timeout) async {
        self.authority = authority
        self.importer = importer
        self.cache = cache
        stored = importer.view.authority(ofCertificate: authority.fingerprint).currentList?.contents
        do throws(RevocationListFetchError) {
            guard let url = authority.listURL.flatMap(RevocationListURL.init) else { throw .noURL }
            file = try await download(.complete, timeout).run(url)
            complete = await importer.completeList(in: file, of: authority.fingerprint)
        } catch {
            self.error = error
        }
    }

    private func download(_ kind: RevocationListDownload.Kind, _ timeout: Duration) -> RevocationListDownload {
        RevocationListDownload(kind: kind, authority: authority, cache: cache, timeout: timeout) { [importer] in importer.now }
    }

    /// Downloads the delta CRL, and activates both CRLs.
    mutating func finish(by actor: TrustStore.Actor) async {
        let hasNewBase: Bool = complete.map { $0.hash != stored?.hash } ?? false
        let holdsUpNextFetch: Bool = actor == .system && mayClientsBeWaiting
        await downloadDelta(within: hasNewBase || holdsUpNextFetch ? Self.urgentDeltaTimeout : Self.deltaTimeout)
        await store(under: authority.fingerprint, by: actor)
        guard hasNewBase, hasFailedLocation || result.deltaError != nil, error == nil || !holdsUpNextFetch else { return }
        // The complete CRL no longer waits, so a slow server gets its full time.
        await downloadDelta()
        await store(under: authority.fingerprint, by: actor)
    }

    /// This ends soon after `nextUpdate`, because a slow delta CRL may then be the only way to make the CRL current.
    private var mayClientsBeWaiting: Bool {
        guard let stored, authority.overdue == .refuse else { return false }
        return abs(stored.nextUpdateAt - importer.now) < Self.urgentSeconds
    }

    /// Only a complete CRL that the CA signed can name the locations. All are asked at once, because any may be stale or slow.
    mutating func downloadDelta(within timeout: Duration = Self.deltaTimeout) async {
        guard let base: RevocationListContents = complete?.contents ?? stored else { return }
        let urls = base.deltaURLs.prefix(Self.deltaURLsMax)
        let downloads: [Task<RevocationListFile, any Error>] = urls.enumerated().map { position, url in
            Task { [download = download(.delta(position: position), timeout)] in try await download.run(url) }
        }
        var errors: [String] = []
        for (url, download) in zip(urls, downloads) {
            switch await download.result {
            case .success(let found): file = file.addingDeltas(of: found)
            case .failure(let error): errors.append("\(error) (\(url.text))")
            }
        }
        hasFailedLocation = !errors.isEmpty
        let known: RevocationListContents = stored.flatMap { base.isBehindDelta(of: $0) ? $0 : nil } ?? base
        let hasUsableDelta: Bool = currentDeltas.contains { !RevocationListContents.isNumber($0.number, below: known.latestNumber) }
        result.deltaError = hasUsableDelta ? nil : errors.first
    }

    private var currentDeltas: [RevocationList] { file.deltas.filter { $0.nextUpdateAt > importer.now } }

    /// Activates what was downloaded.
    ///
    /// - Parameter fingerprint: A trusted certificate of the CA.
    mutating func store(under fingerprint: String, by actor: TrustStore.Actor) async {
        if error == nil { error = await store(file, under: fingerprint, by: actor) }
        guard error != nil, !file.deltas.isEmpty else { return }
        switch await store(RevocationListFile().addingDeltas(of: file), under: fingerprint, by: actor) {
        case .refused(.conflict(.delta(let refusal)))?: note(refusal)
        case let other?: result.deltaError = other.description
        case nil: break
        }
    }

    private mutating func store(_ part: RevocationListFile, under fingerprint: String, by actor: TrustStore.Actor) async -> RevocationListFetchError? {
        do throws(RevocationListFetchError) {
            let earlier: FetchedRevocationList = result
            result = try await importer.run(part, of: fingerprint, from: .storedURL, by: actor)
            result.deltaError = earlier.deltaError
            result.isNew = result.isNew || earlier.isNew
            if let refusal: DeltaRefusal = result.deltaRefusal.take() { note(refusal) }
            return nil
        } catch {
            // The server is not at fault if another import has overtaken this fetch.
            let current: RevocationListRecord? = importer.view.authority(ofCertificate: fingerprint).currentList
            guard case .notCommitted(.refused(let refusal)) = error, refusal.code == .revocationListOlder,
                let stored, current?.contents.hash != stored.hash
            else { return error }
            result = FetchedRevocationList(list: current, isNew: false)
            return nil
        }
    }

    /// After a new complete CRL, a CA may keep serving its last delta CRL until that is due.
    private mutating func note(_ refusal: DeltaRefusal) {
        if refusal == .outdated, !currentDeltas.isEmpty { return }
        result.deltaError = refusal.description
    }
}

/// What this member knows of its own attempts to fetch the CRL of one authority. Not replicated: another member has its own.
package struct RevocationListAttempt: Sendable, Equatable {
    /// Unix seconds of this member's clock.
    package var attemptedAt: Int64
    package var succeededAt: Int64?
    /// Of the last attempt; nil when it succeeded.
    package var error: String?
    /// In a row.
    package var failures = 0
    /// When the leader tries again, roughly; nil on a member that does not lead.
    package var nextAt: Int64?
}

/// The attempts of this member, by authority.
struct RevocationListBook {
    private(set) var attempts: [String: RevocationListAttempt] = [:]
    private(set) var underWay: Set<String> = []
    private(set) var doneCount: UInt64 = 0
    private(set) var failedCount: UInt64 = 0

    /// False when one is under way.
    mutating func begin(_ authority: String) -> Bool { underWay.insert(authority).inserted }

    mutating func end(_ authority: String) { underWay.remove(authority) }

    mutating func record(_ authority: String, error: String?, at time: Int64) {
        var attempt = attempts[authority] ?? RevocationListAttempt(attemptedAt: time)
        attempt.attemptedAt = time
        attempt.error = error
        if error == nil {
            attempt.succeededAt = time
            attempt.failures = 0
            doneCount += 1
        } else {
            attempt.failures += 1
            failedCount += 1
        }
        attempts[authority] = attempt
    }

    mutating func next(_ authority: String, at time: Int64?) { attempts[authority]?.nextAt = time }

    /// Of one that leads no more.
    mutating func unschedule() {
        for authority in attempts.keys { attempts[authority]?.nextAt = nil }
    }

    mutating func keep(only authorities: Set<String>) { attempts = attempts.filter { authorities.contains($0.key) } }
}

/// Counted since the member's start.
package struct RevocationListCounts: Sendable, Equatable {
    package let done, failed: UInt64
}
