import Crypto
import EventLoop
package import JOSE

/// Checks which hosts the server certificate is valid for.
package enum ServerNames {
    /// Whether the operator supplied the server certificate. `server` is the response of `GET /1.0`.
    package static func isCustom(in server: JSON) -> Bool {
        guard let leaf = certificate("certificate", in: server),
            let authority = certificate("certificate_authority", in: server)
        else { return false }
        return !leaf.isIssued(by: authority)
    }

    /// The member hosts that the server certificate does not include, each formatted as `10.0.0.2 (m2)`. Clients that
    /// verify the host name cannot connect to them.
    ///
    /// - Parameters:
    ///   - server: The response to `GET /1.0`.
    ///   - status: The response to `GET /1.0/cluster/status`.
    package static func missing(in server: JSON, of status: JSON) -> [String] {
        guard let leaf = certificate("certificate", in: server) else { return [] }
        // An operator's certificate is for a public name. `IssuerURLFinding` checks that name.
        guard !isCustom(in: server) else { return [] }
        var missing: [String] = []
        for member in ListedMember.all(in: status) {
            for address in member.json["addresses"]?.arrayValue ?? [] {
                guard let text = address.stringValue, let host = try? HostPort(parsing: text).host else { continue }
                if !leaf.names(host: host) { missing.append("\(host) (\(member.name ?? "?"))") }
            }
        }
        return missing
    }

    /// Reads a certificate from the `environment` of a response to `GET /1.0`. Returns nil if it is missing or invalid.
    static func certificate(_ field: String, in server: JSON) -> Certificate? {
        guard let pem = server["environment"]?[field]?.stringValue else { return nil }
        return try? Certificate(pem: pem)
    }
}
