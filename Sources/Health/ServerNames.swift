import Crypto
import EventLoop
package import JOSE

/// Checks which hosts the server certificate is valid for.
package enum ServerNames {
    /// Whether the operator supplied the server certificate. `server` is the response of `GET /1.0`.
    package static func isCustom(in server: JSON) -> Bool {
        func certificate(_ field: String) -> Certificate? {
            server["environment"]?[field]?.stringValue.flatMap { try? Certificate(pem: $0) }
        }
        guard let leaf = certificate("certificate"), let authority = certificate("certificate_authority") else {
            return false
        }
        return !leaf.isIssued(by: authority)
    }

    /// The member hosts that the server certificate does not include, each formatted as `10.0.0.2 (m2)`. Clients that
    /// verify the host name cannot connect to them.
    ///
    /// - Parameters:
    ///   - server: The response to `GET /1.0`.
    ///   - status: The response to `GET /1.0/cluster/status`.
    package static func missing(in server: JSON, of status: JSON) -> [String] {
        guard let pem = server["environment"]?["certificate"]?.stringValue, let certificate = try? Certificate(pem: pem)
        else { return [] }
        // An operator's certificate is for a public name. `IssuerURLFinding` checks that name.
        guard !isCustom(in: server) else { return [] }
        return (status["members"]?.arrayValue ?? []).flatMap { member in
            let hosts = (member["addresses"]?.arrayValue ?? []).compactMap {
                $0.stringValue.flatMap { try? HostPort(parsing: $0) }?.host
            }
            return hosts.filter { !certificate.names(host: $0) }.map { "\($0) (\(member["name"]?.stringValue ?? "?"))" }
        }
    }
}
