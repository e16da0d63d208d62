package import Crypto
import Tokens
package import TrustStore

/// The fetch from a CRL URL that a request sets. Its steps are separate, so that the CRL can be stored before the URL
/// makes it mandatory.
package struct FirstRevocationListFetch: Sendable {
    private let fetches: Fetches
    private var fetch: RevocationListFetch
    private var isStored: Bool = false

    /// Nil while every step has succeeded.
    package var error: RevocationListFetchError? { fetch.error }
    package var file: RevocationListFile { fetch.file }
    package var result: FetchedRevocationList { fetch.result }

    /// Downloads and verifies the CRL.
    ///
    /// - Parameter authority: The record as it will be after the request.
    package init(for authority: AuthorityRecord, into destination: ChangeDestination, by member: Member) async {
        fetches = member.driver.fetches
        let importer = RevocationListImporter(destination: destination, driver: member.driver)
        fetch = await RevocationListFetch(of: authority, into: importer, timeout: RevocationListFetch.firstTimeout)
        await fetch.downloadDelta()
    }

    /// The error, if the URL leads to something that is not supported. This changes nothing.
    ///
    /// - Parameter fingerprint: A trusted certificate of the CA, if it has one.
    package func unsupportedSource(under fingerprint: String?) async -> RevocationListFetchError? {
        do throws(RevocationListFetchError) {
            if let error { throw error }
            if let fingerprint { _ = try await fetch.importer.plan(fetch.file, of: fingerprint, from: .request) }
            return nil
        } catch {
            return error.isUnsupportedSource ? error : nil
        }
    }

    /// Activates the CRL, unless that has been tried already.
    ///
    /// - Parameter fingerprint: A trusted certificate of the CA.
    package mutating func store(under fingerprint: String) async {
        guard !isStored else { return }
        isStored = true
        await fetch.store(under: fingerprint, by: .system)
    }

    /// Call this after the URL is committed.
    package mutating func finish() async {
        await store(under: fetch.authority.fingerprint)
        await note()
    }

    /// Like `finish`, for a caller that has imported `file` itself.
    package func note() async { await fetches.note(fetch) }
}
