import Crypto

/// Creates the private key of a client certificate, and the request that the cluster signs for it.
enum ClientKey {
    static func generate() throws(CommandFailure) -> PrivateKey {
        do throws(CryptoError) {
            return try PrivateKey.generate(.p256)
        } catch {
            throw .refused("cannot generate a key: \(error)")
        }
    }

    /// Returns a certificate signing request in PEM format.
    static func signingRequest(for key: PrivateKey, commonName: String) throws(CommandFailure) -> String {
        do throws(CryptoError) {
            let der = try CertificateRequest.make(commonName: commonName, uriNames: [], key: key)
            return PEM.encode(label: "CERTIFICATE REQUEST", der)
        } catch {
            throw .refused("cannot create a certificate request: \(error)")
        }
    }
}
