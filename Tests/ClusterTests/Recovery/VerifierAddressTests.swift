import Foundation
import Testing

extension ClusterTests {
    @Suite("The addresses at which a verifier looks for a successor")
    struct VerifierAddressTests {
        @Test("a running verifier remembers the address of each member that joins later")
        func laterMembers() async throws {
            try await withCluster(["m1"]) { cluster in
                let verifier = try await cluster.joinVerifier("web")
                for name in ["m2", "m3"] {
                    let token = try await cluster.joinToken(for: name, madeOn: cluster.members[0])
                    let member = try await cluster.join(name, with: token)
                    _ = try await eventually("the verifier remembers \(name)") {
                        let file = try String(contentsOfFile: "\(verifier.data)/verifier.json", encoding: .utf8)
                        return file.contains(member.address) ? true : nil
                    }
                }
            }
        }
    }
}
