import Crypto
import Testing
import TrustStore

@testable import Cluster

@Suite("Names in the cluster's certificate")
struct ServerNamesTests {
    @Test("the server certificate fits in a log entry with the maximum number of members and addresses")
    func limit() throws {
        let key = try PrivateKey.generate(.p256)
        let authority = try Founding.makeAuthority(key, clusterID: "0123456789", now: 1_800_000_000)
        for address in [
            { "10.1.\($0 / 250).\($0 % 250):8443" }, { "[fd00::\($0 + 1)]:8443" },
            { "member-\($0).a-rather-long-name.example.com:8443" },
        ] as [(Int) -> String] {
            let names = Founding.ServerNames(advertise: (0..<StateLimits.membersMax).map(address))
            let certificate = try Founding.makeServerCertificate(
                key.publicKey, named: names, authority: authority, key, now: 1_800_000_000)
            #expect(certificate.der.count <= StateLimits.blobBytesMax, "\(certificate.der.count) bytes")
            #expect(certificate.dnsNames.contains("credence") && certificate.ipAddresses.contains([127, 0, 0, 1]))
            #expect(certificate.dnsNames.count + certificate.ipAddresses.count > 100)
        }
        let few = Founding.ServerNames(advertise: (0..<100).map { "10.1.0.\($0):8443" })
        #expect(
            few.fitting.ipAddresses == few.ipAddresses && few.fitting.dnsNames == few.dnsNames,
            "nothing is left out without need")
    }
}
