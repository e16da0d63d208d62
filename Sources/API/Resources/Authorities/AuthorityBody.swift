import Bodies
import Crypto
import Intake
import JOSE
import TrustStore

extension Body<NewAuthorityFields> {
    /// A CA certificate in its validity with a good key. One that is no CA's could vouch for nobody, and its user meant
    /// something else.
    func checked(_ parsed: Certificate, at now: Int64) throws(Problem) -> Certificate {
        _ = try CertificateFitness.checked(parsed, at: now)
        guard parsed.isAuthority else {
            throw .badRequest("this is not a CA certificate (it needs basicConstraints CA:TRUE and keyUsage keyCertSign); to trust a client certificate, use POST /1.0/certificates")
        }
        return parsed
    }

    func change(adding certificate: Certificate) throws(Problem) -> NewAuthority {
        var new = NewAuthority(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: TrustedCertificateType(rawValue: self.type) ?? .client,
            isRestricted: try Restriction.ofNewEntry(self.restricted, projects: self.projects), projects: self.projects ?? [],
            name: self.name?.unlessEmpty ?? certificate.subjectCommonName ?? String(certificate.fingerprint.prefix(12)),
            summary: self.description ?? "", overdue: OverduePolicy(rawValue: self.crlOverdue) ?? .refuse, listURL: self.crlURL?.unlessEmpty,
            listRefreshSeconds: self.crlRefreshSeconds)
        if self.crlCA != "" { new.listServerAuthorities = try serverAuthorities(\.crlCA) }
        return new
    }
}

extension Body<AuthorityChangeFields> {
    func change(of authority: AuthorityRecord) throws(Problem) -> ChangeAuthority {
        try Restriction.check(isRestricted: self.restricted ?? authority.isRestricted, projects: self.projects, current: authority.projects)
        var change = ChangeAuthority(
            fingerprint: authority.fingerprint, name: self.name, summary: self.description, isRestricted: self.restricted, projects: self.projects,
            overdue: self.crlOverdue.flatMap(OverduePolicy.init), listURL: self.crlURL, listRefreshSeconds: self.crlRefreshSeconds)
        change.listServerAuthorities = try serverAuthorities(\.crlCA)
        return change
    }
}
