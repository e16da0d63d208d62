package import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import Synchronization
import Tokens
import TrustStore

/// The last downloads for one CA. With them, an unchanged file is neither transferred nor parsed again.
final class RevocationListCache: Sendable {
    struct Entry: Sendable {
        /// The URL after all redirects.
        let url: WebURL
        let validators: ResponseValidators?
        let receivedAt: MonotonicInstant
        /// SHA-256 of the response's body.
        let hash: [UInt8]
        let file: Result<RevocationListBundle, RevocationListError>
    }

    private let entries = Mutex<[RevocationListDownload.Kind: Entry]>([:])

    subscript(kind: RevocationListDownload.Kind) -> Entry? {
        get { entries.withLock { $0[kind] } }
        set { entries.withLock { $0[kind] = newValue } }
    }
}

/// Downloads and verifies the CRLs at one URL. It runs in the outbound pool, so that a slow server delays neither requests
/// nor heartbeats.
package struct RevocationListDownload: Sendable {
    enum Kind: Sendable, Hashable {
        case complete
        /// With the position of its URL among those in the complete CRL.
        case delta(position: Int)
    }

    /// A server that wrongly reports "not modified" can hide a revocation for at most this long.
    private static let validatorAgeMax: Duration = .seconds(1_800)

    /// The CAs that may have signed the CRLs.
    private let issuers: [Certificate]
    private let serverAuthorities: [[UInt8]]?
    /// Returns Unix seconds.
    private let now: @Sendable () -> Int64
    var kind: Kind = .complete
    var cache: RevocationListCache = RevocationListCache()
    /// The default is for a request that sets the URL, whose client waits 30 seconds.
    var timeout: Duration = .seconds(10)

    package init(for issuers: [Certificate], serverAuthorities: [[UInt8]]?, into destination: ChangeDestination) {
        self.issuers = issuers
        self.serverAuthorities = serverAuthorities
        now = { destination.now }
    }

    /// The result has a CRL of at least one of the CAs.
    package func run(_ location: String?) async throws(RevocationListFetchError) -> RevocationListBundle {
        guard let text: String = location.flatMap(RevocationListURL.init)?.text else { throw .noURL }
        guard let url = try? WebURL(ofSignedContent: text) else { throw .server(.invalidRequest) }
        guard let loop: EventLoop = OutboundPool.shared.reserve() else { throw .noThread }
        defer { OutboundPool.shared.release() }
        let entry: RevocationListCache.Entry = try await currentEntry(at: url, on: loop)
        cache[kind] = entry
        let bundle: RevocationListBundle = try entry.file.mapError { error in
            RevocationListFetchError.unfit(error == .malformed && Self.isUsualForOCSP(url) ? .ocsp : error)
        }.get()
        let lists: [RevocationList] = bundle.parts.flatMap(\.lists)
        if kind == .complete, lists.allSatisfy(\.isDelta) { throw .notComplete }
        if kind != .complete, !lists.contains(where: \.isDelta) { throw .notDelta }
        do throws(RevocationListRefusal) {
            for part in bundle.parts { try RevocationListImport.checkTimes(of: part.lists, at: now()) }
        } catch {
            throw .refused(error)
        }
        return bundle
    }

    private func currentEntry(at first: WebURL, on loop: EventLoop) async throws(RevocationListFetchError)
        -> RevocationListCache.Entry
    {
        let known: RevocationListCache.Entry? = cache[kind]
        let recent: RevocationListCache.Entry? = known.flatMap {
            .now() - $0.receivedAt < Self.validatorAgeMax ? $0 : nil
        }
        let (url, response) = try await get(first, unlessStill: recent, on: loop)
        if response.status == .notModified, let recent, recent.url == url, recent.validators != nil { return recent }
        guard response.status == .ok else {
            let isOCSP: Bool = RevocationListFile.isOCSPResponse(response.body) || Self.isUsualForOCSP(url)
            throw isOCSP ? .unfit(.ocsp) : .server(.status(response.status.code))
        }
        do {
            return try await loop.runLong { entry(for: response, from: url, after: known) }
        } catch {
            throw .noThread
        }
    }

    private func entry(for response: ClientResponse, from url: WebURL, after known: RevocationListCache.Entry?)
        -> RevocationListCache.Entry
    {
        let hash: [UInt8] = SHA256.hash(response.body)
        let file: Result<RevocationListBundle, RevocationListError>
        if let known, known.hash == hash {
            file = known.file
        } else {
            file = Result { () throws(RevocationListError) in
                try RevocationListBundle(file: response.body, issuers: issuers).requiringPart()
            }
        }
        return RevocationListCache.Entry(
            url: url, validators: ResponseValidators(of: response.fields), receivedAt: .now(), hash: hash, file: file)
    }

    private func get(_ first: WebURL, unlessStill known: RevocationListCache.Entry?, on loop: EventLoop)
        async throws(RevocationListFetchError) -> (url: WebURL, response: ClientResponse)
    {
        guard let anchors = try? TrustAnchors.forServers(trusting: serverAuthorities) else {
            throw .authorityUnreadable
        }
        let client = WebClient(
            loop: loop, anchors: anchors, proxies: .ofProcess, timeout: timeout,
            bodyBytesMax: RevocationList.derBytesMax, now: now)
        func fields(for url: WebURL) -> HTTPFields {
            // A caching proxy must ask the CA's server too.
            let usual: HTTPFields = [.accept: "application/pkix-crl, */*", .cacheControl: "max-age=0"]
            guard let known, known.url == url, let validators = known.validators else { return usual }
            return usual + validators.conditions
        }
        do throws(WebClientError) {
            return try await client.get(first, fields: fields, redirect: Self.redirect)
        } catch {
            throw .server(error)
        }
    }

    /// The target of a redirect must follow the same rules as the first URL.
    static func redirect(from url: WebURL, to location: String) throws(WebClientError) -> WebURL {
        let text: String = url.absolute(location)
        if let rule: String = RevocationListURL.flaw(in: text) {
            throw .redirectRejected(rule: RefusalWording.text(forRule: rule))
        }
        guard let next = RevocationListURL(text).flatMap({ try? WebURL(ofSignedContent: $0.text) }) else {
            throw .invalidRequest
        }
        return next
    }

    /// Many OCSP responders answer a plain GET with an ordinary HTTP error, so only their URL identifies them.
    private static func isUsualForOCSP(_ url: WebURL) -> Bool {
        guard let name: Substring = url.target.split(separator: "/").last else { return url.host.hasPrefix("ocsp.") }
        return name.lowercased() == "ocsp"
    }
}
