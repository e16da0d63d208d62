import Cluster
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@Suite("The feature level", .serialized)
struct FeatureLevelTests {
    @Test("a member can hold the cluster's feature level, which rises automatically once the hold is lifted")
    func held() async throws {
        let home = try TestDirectory()
        let holding = try await home.start(holdsFeatureLevel: true).member
        try await holding.readBarrier()
        // The leader would raise the level in the same round in which it activates a new key.
        let key = try await holding.createSigningKey(.es256, activateIn: nil, by: OneMemberTests.admin)
        try await holding.until { $0.state.signingKeys[key.kid]?.state == .active }
        try await holding.propose(RevokeToken(tokenID: "next", expiresAt: nil, reason: nil), by: OneMemberTests.admin)
        #expect(holding.view.state.featureLevel == TrustState.featureLevelMin)
        await holding.stop()

        let member = try await home.start().member
        try await member.until { $0.state.featureLevel == TrustState.featureLevel }
        await member.stop()
    }
}
