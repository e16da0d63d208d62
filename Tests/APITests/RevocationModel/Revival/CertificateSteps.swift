import Crypto
import JOSE
import Testing

/// Renewable certificates are renewed, revoked, removed and added again. Each signs one token, and obtains another.
final class CertificateSteps: RevivalSteps {
    enum Step: CaseIterable {
        case issue, rename, rotateAuthority, renew, repeatRenewal, remove, addAgain
        case forceRenewal, renewInConflict, revoke
    }

    static let frequent: [Step] = [.renew, .forceRenewal, .addAgain]
    /// A renewal ends the overlap of the certificate before the previous one, but does not revoke it.
    static let reversible: [Step] = [.remove, .renew]

    private struct Issued {
        let certificate: Certificate
        let request: JSON
        /// The certificate and its tokens in the ledger.
        let names: [String]
    }

    /// The certificates of one trust store entry. The last one is the current one.
    private final class Device {
        let name: String
        var issued: [Issued] = []
        var current: Certificate { issued[issued.count - 1].certificate }
        var path: String { "/1.0/certificates/\(current.fingerprint)" }

        init(name: String) { self.name = name }
    }

    private let ledger: RevivalLedger
    private var devices: [Device] = []
    private var served: ServedMember { ledger.caller.served }

    init(_ ledger: RevivalLedger) async throws {
        self.ledger = ledger
        for _ in 0..<2 { _ = try await issue() }
    }

    func take(_ step: Step) async throws -> Bool {
        guard let device = ledger.pick(Array(devices.suffix(3)), named: \.name) else { return false }
        switch step {
        case .issue:
            return try await issue()
        case .rename:
            return try await ledger.succeeds("PATCH", device.path, ["name": .string("name\(ledger.entries.count)")])
        case .rotateAuthority:
            // A certificate of the previous CA can be renewed without waiting for half of its lifetime.
            return try await ledger.succeeds("POST", "/1.0/cluster/authority", [:])
        case .renew:
            return try await renew(device, isForced: false)
        case .forceRenewal:
            let predecessors = device.issued.flatMap(\.names)
            guard try await renew(device, isForced: true) else { return false }
            ledger.end(predecessors)
            return true
        case .repeatRenewal:
            guard let previous = device.issued.dropLast().last, let last = device.issued.last else { return false }
            return try await requestRenewal(of: previous.certificate, last.request, isForced: true).status == 200
        case .renewInConflict:
            guard let previous = ledger.pick(Array(device.issued.dropLast()), named: { $0.names[0] }) else {
                return false
            }
            let request = try TestClient().proof(renewing: "x")
            let response = try await requestRenewal(of: previous.certificate, request, isForced: false)
            guard response.error.contains("renewed with another key") else { return false }
            ledger.end(allOf: device.name)
            return true
        case .revoke:
            let body: JSON = ["certificate": .string(device.current.fingerprint)]
            guard try await ledger.succeeds("POST", "/1.0/revocations", body) else { return false }
            ledger.end(device.issued[device.issued.count - 1].names)
            return true
        case .remove:
            return try await ledger.succeeds("DELETE", device.path)
        case .addAgain:
            guard let old = ledger.pick(device.issued, named: { $0.names[0] }) else { return false }
            let body: JSON = [
                "type": "client", "name": .string("added\(ledger.entries.count)"),
                "certificate": .string(old.certificate.pem),
            ]
            try await ledger.succeeds("POST", "/1.0/certificates", body)
            return true
        }
    }

    private func issue() async throws -> Bool {
        let device = Device(name: "device\(devices.count)")
        let client = try TestClient()
        let request = try client.proof(renewing: "x")
        let body: JSON = [
            "name": .string(device.name), "certificate_request": request, "renewable": true, "restricted": false,
        ]
        try await add(try await served.operate("POST", "/1.0/certificates/issue", body), client, request, to: device)
        devices.append(device)
        return true
    }

    private func renew(_ device: Device, isForced: Bool) async throws -> Bool {
        let client = try TestClient()
        let request = try client.proof(renewing: "x")
        let response = try await requestRenewal(of: device.current, request, isForced: isForced)
        guard response.status == 200 else { return false }
        try await add(response.metadata, client, request, to: device)
        return true
    }

    private func requestRenewal(of certificate: Certificate, _ request: JSON, isForced: Bool) async throws -> Reception
    {
        let body: JSON = ["certificate_request": request, "force": .bool(isForced)]
        return try await served.send("POST", "/1.0/certificates/renew", body, over: .tlsWith(certificate))
    }

    private func add(_ response: JSON, _ client: TestClient, _ request: JSON, to device: Device) async throws {
        let certificate = try Certificate(pem: try #require(response["certificate"]?.stringValue))
        let grant = try await served.send(
            "POST", "/oauth2/token", body: "grant_type=client_credentials",
            fields: ["Content-Type: application/x-www-form-urlencoded"], over: .tlsWith(certificate))
        let obtained = try #require(grant.json["access_token"]?.stringValue, "\(grant)")
        let signed = try client.token(["sub": .string(certificate.fingerprint)])
        let secrets: [(kind: String, secret: ModelCredential.Secret)] = [
            ("certificate", .certificate(certificate)), ("signed", .token(signed)), ("obtained", .token(obtained)),
        ]
        for (kind, secret) in secrets { try #require(try await ledger.accepts(secret), "\(kind)") }
        let names = secrets.map { ledger.add($0.secret, as: $0.kind, of: device.name) }
        device.issued.append(Issued(certificate: certificate, request: request, names: names))
    }
}
