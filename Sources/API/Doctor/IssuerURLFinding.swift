import Cluster
import Crypto
import HashTreeCollections
import Health
import TrustStore

/// Checks that applications can use the issuer URL, also while one member is down.
struct IssuerURLFinding {
    static let check = StateCheck.issuerURL
    private static let alarm = "the-issuer-url-is-not-reliable"

    let issuer: String
    /// Whether the issuer is still the address that the first member had.
    let isDefault: Bool
    /// The addresses of each member that serves clients, by name.
    let members: [String: [String]]
    /// The server certificate. Nil if there is none, or if it cannot be parsed.
    let certificate: Certificate?
    let isCertificateCustom: Bool

    var finding: Finding {
        uncoveredName ?? singleMember ?? Finding(check: Self.check, outcome: .good, detail: issuer)
    }

    private var singleMember: Finding? {
        let url = issuer.lowercased()
        // The members whose own address is the issuer URL.
        let owners = members.filter { _, addresses in
            addresses.contains { [url, url + ":443"].contains("https://" + $0.lowercased()) }
        }
        let detail: String
        // A cluster on loopback serves only its own machine, as in the quickstart.
        let isLocal: Bool = url.hasPrefix("https://127.")
        if let owner = owners.first, owners.count == 1, members.count > 1, !isLocal {
            detail =
                "\(issuer) is the address of \(owner.key), so applications cannot fetch keys while that member is down"
        } else if owners.isEmpty, isDefault {
            detail = "\(issuer) is the address of a removed member, or of a member that has moved"
        } else {
            return nil
        }
        return Finding(
            check: Self.check, outcome: .warning, detail: detail,
            advice: "use a load balancer or a DNS name for all members: `credence config set issuer=https://HOST`",
            alarm: Self.alarm)
    }

    private var uncoveredName: Finding? {
        guard let host = IssuerHost.of(issuer), let certificate, !certificate.names(host: host) else { return nil }
        return Finding(
            check: Self.check, outcome: .warning,
            detail: "the server certificate does not include \(host), the host of the issuer URL",
            advice: isCertificateCustom
                ? "add that name to your certificate, or use one of its names: `credence config set issuer=https://HOST`"
                : "run `credence cluster update-certificate --reset`; clients that pinned the old certificate must trust the new one",
            alarm: Self.alarm)
    }
}

extension IssuerURLFinding {
    init?(_ state: TrustState) {
        guard let cluster = state.cluster else { return nil }
        let members = state.members.values.filter { !$0.isVerifier }.map { ($0.name, $0.addresses) }
        self.init(
            issuer: cluster.issuer, isDefault: cluster.foundingIssuer == nil,
            members: Dictionary(members, uniquingKeysWith: +),
            certificate: cluster.serverCertificate.first.flatMap { try? Certificate(der: $0) },
            isCertificateCustom: cluster.isServerCertificateOperators)
    }
}
