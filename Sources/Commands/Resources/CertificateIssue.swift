import Crypto
import EventLoop
import FoundationEssentials
import HTTP
import JOSE

/// Supports issuing a key and a certificate in one step. The key is generated locally and never leaves this machine.
struct CertificateIssue {
    let keyPath: String
    let certificatePath: String
    private let key: PrivateKey

    /// Creates `BASE.key`, readable only by the current user.
    init(base: String) throws(CommandFailure) {
        keyPath = base + ".key"
        certificatePath = base + ".crt"
        guard !PrivateFile.exists(certificatePath) else {
            throw .refused("\(certificatePath) already exists; choose a different --out")
        }
        let pem: String
        do throws(CryptoError) {
            key = try PrivateKey.generate(.p256)
            pem = PEM.encode(label: "PRIVATE KEY", key.pkcs8().withSpan { span in span.indices.map { span[$0] } })
        } catch {
            throw .refused("cannot generate a key: \(error)")
        }
        guard let file = Terminal.create(keyPath) else {
            throw .refused("\(keyPath) already exists or is not writable; choose a different --out")
        }
        guard Terminal.writeWhole(pem, to: file), Terminal.finish(file) else {
            Terminal.remove(keyPath)
            throw .refused("cannot write \(keyPath); check that the disk has free space")
        }
    }

    func request(for name: String) throws(CommandFailure) -> String {
        do throws(CryptoError) {
            return PEM.encode(
                label: "CERTIFICATE REQUEST", try CertificateRequest.make(commonName: name, uriNames: [], key: key))
        } catch {
            throw .refused("cannot create a certificate request: \(error)")
        }
    }
}
