import HTTP
import Intake
import JOSE

/// A trusted certificate, by its name or its fingerprint.
enum TrustArgument {
    /// A fingerprint, or the beginning of one.
    static func fingerprint(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        if let whole = FingerprintText.whole(text) { return whole }
        let filter = PercentEncoding.encode("name eq \(text)")
        let named = try await remote.get("/1.0/certificates?recursion=1&filter=\(filter)").arrayValue ?? []
        let fingerprints = named.filter { $0["type"] != "server" }.compactMap { $0["fingerprint"]?.stringValue }
        guard fingerprints.count <= 1 else {
            throw .refused(
                "\(fingerprints.count) certificates have this name; give the fingerprint of one: \(fingerprints.map { String($0.prefix(12)) }.joined(separator: ", "))"
            )
        }
        if let fingerprint = fingerprints.first { return fingerprint }
        guard let digits = FingerprintText.digits(text) else {
            throw .refused(
                FingerprintText.hint(for: text)
                    ?? "no certificate is trusted under the name \"\(Table.printable(text))\"; see `credence trust list`"
            )
        }
        return digits
    }
}
