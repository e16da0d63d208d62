package import Raft

/// The cluster's name, its CA, and the server certificate that all members present to clients.
///
/// Both private keys are already encrypted with the cluster's data key. This module never sees them in plaintext.
package struct ClusterRecord: Sendable, Equatable {
    /// 32 lowercase hexadecimal digits.
    package var id = ""
    package var name = ""
    /// The `iss` of every token the cluster mints.
    package var issuer = ""
    /// The cluster CA, DER.
    package var caCertificate: [UInt8] = []
    package var sealedCAKey: [UInt8] = []
    /// The server certificate chain in DER, leaf first.
    package var serverCertificate: [[UInt8]] = []
    package var sealedServerKey: [UInt8] = []
    /// True if an operator supplied the server certificate. The cluster does not renew such a certificate.
    package var isServerCertificateOperators = false
    package var settings = ClusterSettings()
    /// The index of the last command that changed the staleness limit or policy, or zero if there is none. A member
    /// that has not applied that command may still use the previous values.
    package var freshnessSince = LogIndex.zero
    /// A member that lacks this entry may use the staleness policy `serve`. Zero once every member has it.
    package var servedUntil: LogIndex = .zero
    package var createdAt: Int64 = 0
    /// The ID of the current data key. Every encrypted value starts with it. Empty for the key created at bootstrap.
    package var dataKeyID: [UInt8] = []
    /// The key from which the IDs of imported secrets are derived. Nil while it follows from the current data key.
    package var sealedImportIDKey: [UInt8]?
    /// When the current data key was activated. Nil for the first key.
    package var dataKeySince: Int64?
    /// The index of the last rotation of the data key, until a backup contains it.
    package var backupNeededFrom: LogIndex?
    /// When the current CA was activated. Nil for the first CA.
    package var caSince: Int64?
    /// The previous CA. Nil unless a CA rotation is in its overlap.
    package var formerAuthority: FormerAuthorityRecord?
    /// Pairs of a previous CA and its certificate for the next CA's key, oldest first. They let a joining member
    /// recognize the cluster by the fingerprint of an earlier CA in its join token.
    package var endorsements: [[UInt8]] = []
    /// Previous issuer URLs, whose tokens stay valid until they expire. Oldest first.
    package var formerIssuers: [FormerIssuerRecord] = []
    /// The first issuer URL. Nil until the issuer URL is changed.
    package var foundingIssuer: String?
    /// Nil until the cluster is restored or recovered.
    package var rebuild: RebuildRecord?
    /// Nil unless the cluster is a test copy.
    package var testCopyID: String?
    /// The members that were found running in a second cluster, until they are known to have stopped.
    package var secondClusterMembers: [SecondClusterMember] = []
}

extension ClusterRecord {
    /// The CA that clients need to verify the server certificate, unless an operator supplied that certificate. During
    /// the overlap of a CA rotation, this can be the previous CA.
    package var shownAuthority: [UInt8] {
        guard let formerAuthority, serverCertificate.last == formerAuthority.certificate else { return caCertificate }
        return formerAuthority.certificate
    }
}

extension ClusterRecord: Row {
    static let collection = StateCollection("cluster")
    var rowKey: String { id }
    func put(into state: inout TrustState) { state.cluster = self }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("name", &name)
        visit("issuer", &issuer)
        visit("ca_certificate", &caCertificate)
        visit("sealed_ca_key", &sealedCAKey)
        visit("server_certificate", &serverCertificate)
        visit("sealed_server_key", &sealedServerKey)
        visit("is_server_certificate_operators", &isServerCertificateOperators, absent: false)
        visit("settings", &settings)
        visit("freshness_since", &freshnessSince)
        visit("created_at", &createdAt)
        visit("data_key_id", &dataKeyID, absent: [])
        visit("data_key_since", &dataKeySince)
        visit("ca_since", &caSince)
        visit("former_authority", &formerAuthority)
        visit("former_issuers", &formerIssuers, absent: [], max: StateLimits.formerIssuersMax)
        visit("founding_issuer", &foundingIssuer)
        visit("rebuild", &rebuild)
        visit("endorsements", &endorsements, absent: [], max: 2 * RotateAuthority.endorsementsMax)
        visit("backup_needed_from", &backupNeededFrom)
        visit("test_copy_id", &testCopyID)
        visit("second_cluster_members", &secondClusterMembers, absent: [], max: SecondClusterMember.countMax)
        visit("served_until", &servedUntil, absent: .zero)
        visit("sealed_import_id_key", &sealedImportIDKey)
    }
}
