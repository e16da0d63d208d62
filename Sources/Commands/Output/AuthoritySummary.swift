import Bodies
import Crypto
import Notation
import Tokens
import TrustStore

/// Says on standard error whose clients `authority add` has admitted, and which CRLs are enforced.
struct AuthoritySummary {
    /// Every certificate of the file. Each may name the CRL of its issuer.
    let certificates: [Certificate]
    let isDryRun: Bool

    func show(_ authority: Body<AuthorityFields>) {
        CertificateText.confirm(
            isDryRun ? "Would trust the CA" : "Trusted the CA", name: authority.name, fingerprint: authority.fingerprint
        )
        for line in [clients(of: authority), list(of: authority)] + unfetchedURLs(of: authority) {
            Terminal.error("  " + Table.printable(line))
        }
    }

    private func clients(of authority: Body<AuthorityFields>) -> String {
        if authority.acceptsClients == false { return "Its clients are rejected." }
        let type: TrustedCertificateType = TrustedCertificateType(rawValue: authority.type) ?? .client
        return
            "Its clients have \(ClientAccess(type: type, isRestricted: authority.restricted, projects: authority.projects))."
    }

    private func list(of authority: Body<AuthorityFields>) -> String {
        guard let list: Body<CRLFields> = authority.crl else {
            return "It has no CRL, so its revocations are not enforced."
        }
        let count: String = AuthorityWords.count(Int(list.entries), "revocation")
        let enforced: String = "Its CRL is enforced, with \(count)."
        if let url: String = authority.crlURL { return "\(enforced) The leader fetches it from \(url)." }
        if authority.crlFetch != nil { return enforced }
        return "\(enforced) Import the next one before \(RFC3339.text(list.nextUpdate))."
    }

    private func unfetchedURLs(of authority: Body<AuthorityFields>) -> [String] {
        guard authority.crlURL == nil,
            let issuer: Certificate = certificates.first(where: { $0.fingerprint == authority.fingerprint })
        else { return [] }
        let named: [String] = certificates.filter { $0.isSigned(by: issuer) }.flatMap(\.revocationListPoints)
        let fetchable: Set<String> = Set(named.filter { RevocationListURL($0) != nil })
        return fetchable.sorted().map {
            "The file names its CRL at \($0). To fetch it, repeat the command with --crl \(ShellWord.quoted($0))."
        }
    }
}
