import Foundation
import Testing

extension ClusterTests {
    @Suite("The addresses at which a verifier looks for a successor")
    struct VerifierAddressTests {
        @Test("a running verifier remembers the address of a member that joins later")
        func laterMember() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster.members[0]
                let verifier = try await cluster.joinVerifier("web")
                func awaitAddress(of member: Member) async throws {
                    _ = try await eventually("the verifier remembers \(member.name)") {
                        let file = try String(contentsOfFile: "\(verifier.data)/verifier.json", encoding: .utf8)
                        return file.contains(member.address) ? true : nil
                    }
                }
                try await awaitAddress(of: first)
                let token = try await cluster.joinToken(for: "m2", madeOn: first)
                try await awaitAddress(of: cluster.join("m2", with: token))
            }
        }
    }
}
