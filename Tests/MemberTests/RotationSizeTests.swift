import Crypto
import Raft
import TestTraits
import Testing
import TrustStore

@testable import Cluster

/// A data key rotation is a single atomic log entry, which limits the number of members and keys.
@Suite("The size of a data key rotation", .long)
struct RotationSizeTests {
    private static func fits(members: Int, rsaKeys: Int) throws -> Bool {
        let secret = SecretBytes(count: AESGCM.keyByteCount)
        let key = try PrivateKey.generate(.p256)
        let custody = KeyCustody(dataKey: secret, clusterID: "c")
        let envelope = try KeyEnvelope.seal(secret, to: key.publicKey, context: [1])
        let rsa = try custody.seal(PrivateKey.generate(.rsa(bits: 2048)).pkcs8(), for: .signingKey(kid: "k"))
        let ids = (0..<max(members, rsaKeys)).map { String(repeating: "0", count: 28) + String(10_000 + $0).suffix(4) }
        let rotation = RotateDataKey(
            id: [UInt8](repeating: 1, count: 8), formerID: [],
            members: ids.prefix(members).map { RotateDataKey.Resealed($0, envelope) },
            signingKeys: ids.prefix(rsaKeys).map { RotateDataKey.Resealed($0 + "0123456789a", rsa) }, importedKeys: [],
            caCertificate: [UInt8](repeating: 1, count: 600), sealedCAKey: rsa,
            serverCertificate: [UInt8](repeating: 1, count: 6_000), sealedServerKey: rsa)
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: .zero, actor: TrustStore.Actor(id: "a", method: "unix", address: nil),
            change: rotation)
        return proposal.encode().count <= TrustStore.Proposal.encodedBytesMax
    }

    @Test(
        "the cluster sizes that docs/reference/limits.md allows fit in one entry, and those it excludes do not",
        arguments: [
            (700, 10, true), (100, 100, true), (1_024, 10, false), (3, 200, false),
        ])
    func limit(members: Int, rsaKeys: Int, isFitting: Bool) throws {
        #expect(try Self.fits(members: members, rsaKeys: rsaKeys) == isFitting)
    }
}
