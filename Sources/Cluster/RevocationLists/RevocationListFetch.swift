package import Crypto
import Tokens
package import TrustStore

/// One fetch of a CA's complete CRL and of the delta CRL that it announces. Each takes effect even if the other fails.
package struct RevocationListFetch: Sendable {
    /// For the complete CRL: name, connection, redirects, and all of the list.
    static let timeout: Duration = .seconds(30)

    private static let deltaTimeout: Duration = .seconds(10)
    /// The longest time for which a delta CRL may hold up a complete CRL.
    private static let urgentDeltaTimeout: Duration = .seconds(2)
    private static let urgentSeconds: Int64 = 60
    private static let deltaURLsMax: Int = 4

    /// The certificate that has the URL, or is about to get it.
    let authority: AuthorityRecord
    let destination: ChangeDestination
    package private(set) var lists: [RevocationList] = []
    /// Why the complete CRL is not active.
    package private(set) var error: RevocationListFetchError?
    package private(set) var result = FetchedRevocationList(list: nil, isNew: false)
    private let issuer: Certificate
    private var download: RevocationListDownload
    /// The CA's CRLs when the fetch began.
    private let stored: [RevocationListContents]
    /// True if a location of the delta CRL failed, even though another one may have responded.
    private var hasFailedLocation: Bool = false

    /// - Parameter issuer: The parsed certificate of `authority`.
    package init(of authority: AuthorityRecord, _ issuer: Certificate, into destination: ChangeDestination) {
        self.authority = authority
        self.issuer = issuer
        self.destination = destination
        download = RevocationListDownload(for: [issuer], serverAuthorities: authority.listServerAuthorities, into: destination)
        stored = destination.view.tokens.authority(issuer.issuerIdentity).crls
    }

    /// The whole fetch from a stored URL.
    mutating func run(by actor: TrustStore.Actor, cache: RevocationListCache) async {
        download.cache = cache
        download.timeout = Self.timeout
        await downloadComplete()
        let hasNewBase: Bool = lists.contains { list in !list.isDelta && !stored.contains { $0.hash == list.hash } }
        let holdsUpNextFetch: Bool = actor == .system && mayClientsBeWaiting
        await downloadDeltas(within: hasNewBase || holdsUpNextFetch ? Self.urgentDeltaTimeout : Self.deltaTimeout)
        await store(by: actor)
        guard hasNewBase, hasFailedLocation || result.deltaError != nil, error == nil || !holdsUpNextFetch else { return }
        // The complete CRL no longer waits, so a slow server gets its full time.
        await downloadDeltas()
        await store(by: actor)
    }

    /// This ends soon after `nextUpdate`, because a slow delta CRL may then be the only way to make the CRL current.
    private var mayClientsBeWaiting: Bool {
        authority.overdue != .warn && stored.contains { abs($0.nextUpdateAt - destination.now) < Self.urgentSeconds }
    }

    package mutating func downloadComplete() async {
        do throws(RevocationListFetchError) { take(.success(try await download.run(authority.listURL))) } catch { take(.failure(error)) }
    }

    /// Takes this CA's CRLs from a download of its URL.
    package mutating func take(_ downloaded: Result<RevocationListBundle, RevocationListFetchError>) {
        switch downloaded {
        case .failure(let cause): error = cause
        case .success(let bundle):
            lists = bundle.lists(of: issuer)
            result.skipped = bundle.unusable.map(\.error)
        }
    }

    /// Only a complete CRL that the CA signed can name the locations. All are asked at once, because any may be stale or slow.
    package mutating func downloadDeltas(within timeout: Duration = Self.deltaTimeout) async {
        let complete: [RevocationListContents] = lists.filter { !$0.isDelta }.map(\.contents).sorted { $1.isOlder(than: $0) }
        var seen: Set<RevocationListURL> = []
        let urls = (complete.isEmpty ? stored : complete).flatMap(\.deltaURLs).filter { seen.insert($0).inserted }.prefix(Self.deltaURLsMax)
        let downloads: [Task<RevocationListBundle, any Error>] = urls.enumerated().map { position, url in
            var delta: RevocationListDownload = download
            delta.kind = .delta(position: position)
            delta.timeout = timeout
            return Task { [delta] in try await delta.run(url.text) }
        }
        var errors: [String] = []
        for (url, download) in zip(urls, downloads) {
            switch await download.result {
            case .success(let found): lists += found.parts.flatMap(\.lists).filter(\.isDelta)
            case .failure(let error): errors.append("\(error) (\(url.text))")
            }
        }
        hasFailedLocation = !errors.isEmpty
        let hasUsableDelta: Bool = currentDeltas.contains { delta in
            !(complete + stored).filter(delta.contents.hasScope).contains(where: delta.contents.isOlder(thanLatestOf:))
        }
        result.deltaError = hasUsableDelta ? nil : errors.first
    }

    private var currentDeltas: [RevocationList] { lists.filter { $0.isDelta && $0.nextUpdateAt > destination.now } }

    /// Activates what was downloaded.
    package mutating func store(by actor: TrustStore.Actor) async {
        guard !lists.isEmpty else { return }
        let earlier: FetchedRevocationList = result
        var importer = RevocationListImporter(into: destination)
        // Below this level, a list has one scope, so a URL can change its distribution point only by replacing that.
        importer.options.replacesScopes = !destination.view.state.supports(.lastingRevocations) && stored.count == 1
        do throws(RevocationListFetchError) {
            result = try await importer.run(lists, of: issuer.issuerIdentity, by: actor)
            result.deltaError = earlier.deltaError
            result.skipped = earlier.skipped
            result.isNew = result.isNew || earlier.isNew
            if let refusal: RevocationListRefusal = result.deltaRefusal.take() { noteDelta(.refused(refusal)) }
        } catch let error where self.error != nil {
            noteDelta(error)
        } catch {
            // The server is not at fault if another import has overtaken this fetch.
            let current: TrustedCA = destination.view.tokens.authority(issuer.issuerIdentity)
            guard case .refused(.older) = error, current.crls != stored else { return self.error = error }
            result = FetchedRevocationList(list: current.currentList, isNew: false)
        }
    }

    /// After a new complete CRL, a CA may keep serving its last delta CRL until that is due.
    private mutating func noteDelta(_ cause: RevocationListFetchError) {
        if cause == .refused(.deltaOutdated), !currentDeltas.isEmpty { return }
        result.deltaError = cause.description
    }

    /// Records the result on this member and in the CA's status. The URL must be committed by then.
    package func note() async { await destination.driver.fetches.note(self) }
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
