import Bodies
import Crypto
import JOSE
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

    /// The response to a dry run for one certificate does not describe the entry.
    func showPlan(for certificate: Certificate, requested fields: JSONObject) {
        let name: String? = fields["name"]?.stringValue ?? certificate.subjectCommonName
        CertificateText.confirm("Would trust the CA", name: name, fingerprint: certificate.fingerprint)
        let access = ClientAccess(
            type: fields["type"]?.stringValue.flatMap(TrustedCertificateType.init) ?? .client,
            isRestricted: fields["restricted"] != false, projects: fields["projects"]?.texts ?? [])
        Terminal.error(Table.printable("  Its clients would have \(access)."))
    }

    private func clients(of authority: Body<AuthorityFields>) -> String {
        if authority.acceptsClients == false { return "Its clients are rejected." }
        let isOverridden: Bool = (authority.problems ?? []).contains {
            $0.kind == AuthorityProblem.Kind.overridden.rawValue
        }
        if isOverridden { return "Another certificate of this CA has other settings, which may apply instead." }
        // Without the check of CRLs, a client can send any intermediate that this CA has issued.
        let admitsIntermediates: Bool = authority.crl == nil || authority.crlOverdue == OverduePolicy.warn.rawValue
        let isRoot: Bool = issued(by: authority).contains { $0.isAuthority && !$0.isSelfSigned }
        let clients: String =
            isRoot && admitsIntermediates ? "Its clients, and those of any other CA that it has issued," : "Its clients"
        let type: TrustedCertificateType = TrustedCertificateType(rawValue: authority.type) ?? .client
        return
            "\(clients) have \(ClientAccess(type: type, isRestricted: authority.restricted, projects: authority.projects))."
    }

    private func list(of authority: Body<AuthorityFields>) -> String {
        guard let list: Body<CRLFields> = authority.crl else {
            if authority.crlURL != nil { return "Its CRL has not been fetched yet, so it is not enforced." }
            if authority.crlStatus == AuthorityStatus.ListState.missing.rawValue {
                return "Its CRL is missing."
            }
            return "It has no CRL, so only `credence revoke` can revoke its clients."
        }
        let count: String = AuthorityWords.count(Int(list.entries + (list.keptEntries ?? 0)), "revocation")
        let enforced: String = "Its CRL is enforced, with \(count)."
        if let url: String = authority.crlURL { return "\(enforced) The leader fetches it from \(url)." }
        if authority.crlFetch != nil { return enforced }
        return "\(enforced) Import the next one before \(RFC3339.text(list.nextUpdate))."
    }

    private func unfetchedURLs(of authority: Body<AuthorityFields>) -> [String] {
        guard authority.crlURL == nil else { return [] }
        let urls: Set<String> = Set(
            issued(by: authority).flatMap(\.revocationListPoints).filter { RevocationListURL($0) != nil })
        let condition: String =
            authority.crl == nil && certificates.count(where: \.isAuthority) > 1
            ? ", and with a CRL of each other CA" : ""
        return urls.sorted().map {
            "The file names its CRL at \($0). To fetch it, repeat the command with --crl \(ShellWord.quoted($0))\(condition)."
        }
    }

    private func issued(by authority: Body<AuthorityFields>) -> [Certificate] {
        guard let issuer: Certificate = certificates.first(where: { $0.fingerprint == authority.fingerprint }) else {
            return []
        }
        return certificates.filter { $0.isSigned(by: issuer) }
    }
}
