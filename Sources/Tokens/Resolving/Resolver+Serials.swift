internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import JOSE
internal import TrustStore

/// Advice for a serial number. It never identifies a certificate, because different CAs use the same numbers.
extension Resolver {
    /// Nil if the text is no serial number that the cluster knows, and no trusted CA could have issued one.
    func advice(forSerial text: String) -> String? {
        let serials: [[UInt8]] = SerialText.meanings(of: text)
        guard !serials.isEmpty else { return nil }
        let sentences: [String] = adviceForEntries(with: serials) + (roles == nil ? adviceForLists(with: serials) : [])
        guard sentences.isEmpty else { return sentences.joined(separator: " ") }
        guard !view.state.authorities.isEmpty else { return nil }
        return
            "If this is a serial number from a trusted CA, revoke the certificate at that CA, and import or fetch its "
            + "CRL. If you have the certificate, run `credence revoke FILE`."
    }

    private func adviceForEntries(with serials: [[UInt8]]) -> [String] {
        let entries: [TrustedCertificateRecord] = view.state.certificates.values.filter { record in
            SerialNumber.octets(ofCertificate: record.certificate).map(serials.contains) == true
                && isVisible(record.name)
        }
        return entries.sorted { $0.fingerprint < $1.fingerprint }.prefix(Self.suggestionsMax).map { record in
            let issuer: String = ExplainerWalk.shown((try? Certificate(der: record.certificate))?.issuerText)
            let command: String = Remedy.revoke(record.fingerprint, kind: .certificate).command
            return
                "The certificate \(QuotedText.quoted(record.name)) from the issuer \(issuer) has this serial number. "
                + "To revoke it, run `\(command)`."
        }
    }

    private func adviceForLists(with serials: [[UInt8]]) -> [String] {
        let listing: [AuthorityRecord] = view.state.authorities.values.filter { authority in
            guard let list: RevocationListRecord = view.state.revocationList(ofAuthority: authority.fingerprint) else {
                return false
            }
            return serials.contains(where: view.state.serials(of: list).contains)
        }
        let labels: [String] = listing.map(AuthorityWords(in: view, at: now).label(of:)).sorted()
        return labels.prefix(Self.suggestionsMax).map { "The CRL of CA \($0) already lists this serial number." }
    }
}
