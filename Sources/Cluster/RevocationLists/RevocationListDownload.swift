import Crypto
import EventLoop
import HTTP
import HTTPTypes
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
        let file: Result<RevocationListFile, RevocationListRefusal>
    }

    private let entries = Mutex<[RevocationListDownload.Kind: Entry]>([:])

    subscript(kind: RevocationListDownload.Kind) -> Entry? {
        get { entries.withLock { $0[kind] } }
        set { entries.withLock { $0[kind] = newValue } }
    }
}

/// Downloads and verifies one CRL. It runs in the outbound pool, so that a slow server delays neither requests nor heartbeats.
struct RevocationListDownload: Sendable {
    enum Kind: Sendable, Hashable {
        case complete
        /// With the position of its URL among those in the complete CRL.
        case delta(position: Int)
    }

    /// A server that wrongly reports "not modified" can hide a revocation for at most this long.
    private static let validatorAgeMax: Duration = .seconds(1_800)

    let kind: Kind
    let authority: AuthorityRecord
    let cache: RevocationListCache
    let timeout: Duration
    /// Returns Unix seconds.
    let now: @Sendable () -> Int64

    func run(_ location: RevocationListURL) async throws(RevocationListFetchError) -> RevocationListFile {
        guard let url = try? WebURL(ofSignedContent: location.text) else { throw .server(.invalidRequest) }
        guard let loop: EventLoop = OutboundPool.shared.reserve() else { throw .noThread }
        defer { OutboundPool.shared.release() }
        let entry: RevocationListCache.Entry = try await currentEntry(at: url, on: loop)
        cache[kind] = entry
        do throws(RevocationListRefusal) {
            let file: RevocationListFile = try entry.file.get()
            if kind == .complete, file.completeLists.isEmpty { throw .notComplete }
            if kind != .complete, file.deltas.isEmpty { throw .notDelta }
            // Only the import knows which kind of CRL the CA needs, and checks that one again.
            if (try? file.ofOneKind(preferringAuthorities: true).check(at: now())) == nil {
                try file.ofOneKind(preferringAuthorities: false).check(at: now())
            }
            return file
        } catch {
            let isOCSP: Bool = error == .unfit(.malformed) && Self.isUsualForOCSP(url)
            throw .refused(isOCSP ? .unfit(.ocsp) : error)
        }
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
            throw isOCSP ? .refused(.unfit(.ocsp)) : .server(.status(response.status.code))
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
        let file: Result<RevocationListFile, RevocationListRefusal>
        if let known, known.hash == hash {
            file = known.file
        } else {
            file = Result { () throws(RevocationListRefusal) in try RevocationListFile(response.body, of: authority) }
        }
        return RevocationListCache.Entry(
            url: url, validators: ResponseValidators(of: response.fields), receivedAt: .now(), hash: hash, file: file)
    }

    private func get(_ first: WebURL, unlessStill known: RevocationListCache.Entry?, on loop: EventLoop)
        async throws(RevocationListFetchError) -> (url: WebURL, response: ClientResponse)
    {
        guard let anchors = try? TrustAnchors.forServers(trusting: authority.listServerAuthorities) else {
            throw .refused(.authorityUnreadable)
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
