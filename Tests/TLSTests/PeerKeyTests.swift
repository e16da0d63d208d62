import COpenSSL
import Crypto
import Testing

@testable import TLS

/// These tests perform no handshake, because OpenSSL cannot sign for a public key that has no private key.
@Suite("The key that a peer presents")
struct PeerKeyTests {
    @Test("an Ed25519 key is accepted, and a small-order point is rejected")
    func smallOrder() throws {
        let certificate = try TestIdentity.selfSigned("client", .ed25519).chain[0]
        #expect(try isTaken(certificate.der))
        let place = try #require(certificate.der.firstRange(of: certificate.subjectPublicKeyInfo.suffix(32)))
        for first: UInt8 in [0, 1] {
            var changed = certificate.der
            changed.replaceSubrange(place, with: [first] + [UInt8](repeating: 0, count: 31))
            #expect(try !isTaken(changed))
        }
    }

    /// Returns true if a listener that leaves trust decisions to the API accepts the certificate.
    private func isTaken(_ der: [UInt8]) throws -> Bool {
        let leaf = unsafe der.withUnsafeBufferPointer { bytes in
            var cursor = bytes.baseAddress
            return unsafe d2i_X509(nil, &cursor, bytes.count)
        }
        let store = unsafe X509_STORE_CTX_new()
        defer {
            unsafe X509_STORE_CTX_free(store)
            unsafe X509_free(leaf)
        }
        let isReady = unsafe leaf != nil && X509_STORE_CTX_init(store, nil, leaf, nil) == 1
        try #require(isReady)
        let rules = try HandshakeRules(alpn: [], verification: nil, peer: nil)
        defer { withExtendedLifetime(rules) {} }
        return unsafe judgePeerChain(store, Unmanaged.passUnretained(rules).toOpaque()) == 1
    }
}
