import Crypto
package import TrustStore

/// The fetch from a CRL URL that a request sets. Its steps are separate, so that the CRL can be stored before the URL
/// makes it mandatory.
package struct FirstRevocationListFetch: Sendable {
    /// Nil while every step has succeeded.
    package private(set) var error: RevocationListFetchError?
    /// The CRL, once it is active.
    package private(set) var stored: RevocationListRecord?

    private let authority: AuthorityRecord
    private let fetches: Fetches
    private var downloaded: RevocationList?

    /// Downloads and verifies the CRL.
    ///
    /// - Parameter authority: The record as it will be after the request.
    package init(for authority: AuthorityRecord, by member: Member) async {
        self.authority = authority
        fetches = member.driver.fetches
        let fetch = RevocationListFetch(authority: authority, timeout: RevocationListFetch.firstTimeout)
        do throws(RevocationListFetchError) {
            downloaded = try await fetch.run { member.time.roughSeconds }
        } catch {
            self.error = error
        }
    }

    /// Activates the CRL, unless that has been tried already.
    ///
    /// - Parameter fingerprint: A trusted certificate of the CA.
    package mutating func store(under fingerprint: String) async {
        guard let list: RevocationList = downloaded.take() else { return }
        do throws(ProposeError) {
            stored = try await fetches.importRevocationList(list, of: fingerprint, by: .system).list
        } catch {
            self.error = .notCommitted(error)
        }
    }

    /// Call this after the URL is committed.
    package mutating func finish() async {
        await store(under: authority.fingerprint)
        await fetches.noteFetch(of: authority, error: error)
    }
}
