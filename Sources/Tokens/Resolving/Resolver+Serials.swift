internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import JOSE
package import TrustStore

/// Something that the cluster knows about a serial number.
package enum SerialFinding {
    /// A trust store entry has it.
    case entry(TrustedCertificateRecord)
    /// The CRL of the CA with this label lists it.
    case listed(authority: String)
    /// Nothing has it, but a trusted CA may have issued it.
    case unknown

    /// A noun phrase for the entry, and its fingerprint.
    package var owner: (label: String, fingerprint: String)? {
        guard case .entry(let record) = self else { return nil }
        return (Self.label(of: record), record.fingerprint)
    }

    /// One sentence that names no command.
    package var summary: String {
        switch self {
        case .entry(let record): "\(Self.label(of: record)) has this serial number."
        case .listed(let authority): "The CRL of CA \(authority) already lists this serial number."
        case .unknown:
            "If this is a serial number from a trusted CA, revoke the certificate at that CA, and import or fetch its CRL."
        }
    }

    var advice: String {
        switch self {
        case .entry(let record):
            "\(summary) To revoke it, run `\(Remedy.revoke(record.fingerprint, kind: .certificate).command)`."
        case .listed: summary
        case .unknown: "\(summary) If you have the certificate, run `credence revoke FILE`."
        }
    }

    private static func label(of record: TrustedCertificateRecord) -> String {
        let issuer: String = ExplainerWalk.shown((try? Certificate(der: record.certificate))?.issuerText)
        return "The certificate \(QuotedText.quoted(record.name)) from the issuer \(issuer)"
    }
}

/// Looks up a serial number. It never identifies a certificate, because different CAs use the same numbers.
extension Resolver {
    /// Empty if the text is no serial number that the cluster knows, and no trusted CA could have issued one.
    func findings(forSerial text: String) -> [SerialFinding] {
        let serials: [[UInt8]] = SerialText.meanings(of: text)
        guard !serials.isEmpty else { return [] }
        let known: [SerialFinding] = entries(with: serials) + (roles == nil ? lists(with: serials) : [])
        return known.isEmpty && !view.state.authorities.isEmpty ? [.unknown] : known
    }

    private func entries(with serials: [[UInt8]]) -> [SerialFinding] {
        let entries: [TrustedCertificateRecord] = view.state.certificates.values.filter { record in
            SerialNumber.octets(ofCertificate: record.certificate).map(serials.contains) == true
                && isVisible(record.name)
        }
        return entries.sorted { $0.fingerprint < $1.fingerprint }.prefix(Self.suggestionsMax).map(SerialFinding.entry)
    }

    private func lists(with serials: [[UInt8]]) -> [SerialFinding] {
        let listing: [AuthorityRecord] = view.state.authorities.values.filter { authority in
            view.authority(ofCertificate: authority.fingerprint).lists.contains { list in
                serials.map(SerialNumber.key).contains { view.state.isListed($0, in: list) }
            }
        }
        let labels: [String] = listing.map(AuthorityWords(in: view, at: now).label(of:)).sorted()
        return labels.prefix(Self.suggestionsMax).map(SerialFinding.listed)
    }
}
