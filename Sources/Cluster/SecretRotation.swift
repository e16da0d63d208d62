import HashTreeCollections
import JOSE
import MemberCore
import Tokens
package import TrustStore

/// Replaces every secret that a copy of a data directory reveals. After an interruption, a new rotation starts over.
package struct SecretRotation: Sendable {
    private let member: Member
    private let actor: TrustStore.Actor
    private static let reason: String = "the cluster's secrets were rotated"

    package init(on member: Member, by actor: TrustStore.Actor) {
        self.member = member
        self.actor = actor
    }

    /// False for a secret that was generated outside the cluster.
    package static func canReplace(_ secret: EncryptedSecret, in state: TrustState) -> Bool {
        switch secret.kind {
        case .joinToken, .addToken, .encryptionKey, .signingKey, .nodeSecret, .clusterAuthority: true
        case .importedKey: false
        case .serverCertificate: state.cluster?.isServerCertificateOperators != true
        }
    }

    /// The caller's token and the server certificate stay valid until the last steps, so that a remote caller can
    /// usually repeat a rotation that failed.
    package func perform() async throws(ProposeError) {
        // A join token would let its holder receive the new encryption key.
        try await removeOpenTokens()
        // Everything that is generated before this step can be decrypted with the stolen key.
        try await member.rotateDataKey(by: actor)
        let newKeys: [String] = try await createSigningKeys()
        try await replaceCertificates()
        for key in state.signingKeys.values where key.state != .retired && !newKeys.contains(key.kid) {
            try await member.propose(Revoke(.key(kid: key.kid), reason: Self.reason), by: actor)
        }
        if let key = state.clusterImportedKey { try await member.propose(RemoveImportedKey(id: key.id), by: actor) }
        // Until now, a forged admin token could create more join and enrollment tokens.
        try await removeOpenTokens()
    }

    private var state: TrustState { member.view.state }

    private func removeOpenTokens() async throws(ProposeError) {
        var removals: [any Change] = state.joinTokens.keys.map { RemoveJoinToken(id: $0) }
        for id in state.addTokens.keys { removals.append(RemoveAddToken(id: id)) }
        for removal in removals {
            do throws(ProposeError) {
                try await member.propose(removal, by: actor)
            } catch .refused(let refusal) where [.addTokenUnknown, .joinTokenUnknown].contains(refusal.code) {
                // The token expired or was redeemed meanwhile.
            }
        }
    }

    /// Returns the IDs of the new keys, which are active.
    private func createSigningKeys() async throws(ProposeError) -> [String] {
        let algorithmsInUse: [SigningKeyAlgorithm] = SigningKeyAlgorithm.allCases.filter { algorithm in
            state.signingKeys.values.contains {
                $0.algorithm == algorithm && ($0.state == .active || $0.state == .pending)
            }
        }
        // The leader could otherwise activate an old pending key, which would displace the new one.
        for key in state.signingKeys.values where key.state == .pending {
            try await member.propose(Revoke(.key(kid: key.kid), reason: Self.reason), by: actor)
        }
        var ids: [String] = []
        let algorithms: [SigningKeyAlgorithm] = algorithmsInUse.isEmpty ? [.es256] : algorithmsInUse
        for algorithm in algorithms {
            ids.append(try await member.createSigningKey(algorithm, activateIn: nil, by: actor).kid)
        }
        _ = try await member.untilEverywhere(member.view.index)
        for id in ids { try await member.propose(ActivateSigningKey(kid: id, retiringSeconds: 0), by: actor) }
        return ids
    }

    private func replaceCertificates() async throws(ProposeError) {
        if state.cluster?.formerAuthority != nil { try await member.endAuthorityOverlap(by: actor) }
        // With an overlap of zero, the leader would end it concurrently.
        try await member.rotateAuthority(overlapSeconds: RotateAuthority.overlapSecondsDefault, by: actor)
        if state.cluster?.isServerCertificateOperators != true { try await member.resetServerCertificate(by: actor) }
        try await member.endAuthorityOverlap(by: actor)
    }
}
