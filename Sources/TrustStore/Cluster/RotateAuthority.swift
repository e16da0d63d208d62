import HashTreeCollections

/// The previous cluster CA during the overlap of a rotation. It may have issued the current server certificate, and it
/// signs a CRL for the client certificates that it issued.
package struct FormerAuthorityRecord: Sendable, Equatable, Record {
    /// DER.
    package var certificate: [UInt8] = []
    /// Encrypted with the cluster's data key.
    package var sealedKey: [UInt8] = []
    /// Unix seconds.
    package var overlapEndsAt: Int64 = 0

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("certificate", &certificate)
        visit("sealed_key", &sealedKey)
        visit("overlap_ends_at", &overlapEndsAt)
    }
}

/// Replaces the cluster CA. The new CA issues all further certificates. The previous CA stays in use for
/// `overlapSeconds`.
package struct RotateAuthority: AppliedChange {
    static let kind = ChangeKind("rotate_authority", event: "cluster-authority-rotated")
    var facts: ChangeFacts { ChangeFacts(access: .removed, trust: .added) }

    /// DER.
    package var certificate: [UInt8] = []
    /// Encrypted with the cluster's data key.
    package var sealedKey: [UInt8] = []
    /// The current CA in DER. The change is rejected if the CA has changed in the meantime.
    package var former: [UInt8] = []
    package var overlapSeconds: Int64 = 0
    /// The fingerprint of the new CA, for the audit log.
    package var fingerprint = ""
    /// The current CA's certificate for the new CA's key, in DER. It lets a join token with the fingerprint of an
    /// earlier CA recognize the new one.
    package var endorsement: [UInt8]?

    /// A join token for ephemeral verifiers survives this many rotations.
    package static let endorsementsMax: Int = 16

    package static let overlapSecondsRange: ClosedRange<Int64> = 0...(90 * 86_400)
    package static let overlapSecondsDefault: Int64 = 30 * 86_400

    init() {}

    package init(certificate: [UInt8], sealedKey: [UInt8], former: [UInt8], overlapSeconds: Int64, fingerprint: String)
    {
        self.certificate = certificate
        self.sealedKey = sealedKey
        self.former = former
        self.overlapSeconds = overlapSeconds
        self.fingerprint = fingerprint
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("certificate", &certificate, .blob)
        visit("sealed_key", &sealedKey, .blob)
        visit("former", &former, .blob)
        visit("overlap_seconds", &overlapSeconds, .range(Self.overlapSecondsRange), shown: true)
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("endorsement", &endorsement, .blob)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/authority") }

    /// Only one overlap is allowed at a time. A second rotation would drop the oldest CA while clients still rely on
    /// it.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster = try step.cluster()
        guard cluster.formerAuthority == nil else {
            throw CommandRefusal(
                .authorityOverlaps,
                "the CA was changed before, and the former one is still in use; end that first (credence cluster rotate-authority --end)"
            )
        }
        guard former == cluster.caCertificate else {
            throw CommandRefusal(.authorityOverlaps, "the CA was changed at the same moment")
        }
        guard step.state.authorities[fingerprint] == nil else {
            throw CommandRefusal(.authorityExists, "this CA is trusted for clients already")
        }
        try step.checkSealing(sealedKey)
        cluster.formerAuthority = FormerAuthorityRecord(
            certificate: cluster.caCertificate, sealedKey: cluster.sealedCAKey, overlapEndsAt: step.now + overlapSeconds
        )
        cluster.caCertificate = certificate
        cluster.sealedCAKey = sealedKey
        cluster.caSince = step.now
        if let endorsement {
            // Each rotation adds two elements: the previous CA, and its certificate for the new CA's key.
            cluster.endorsements = (cluster.endorsements + [former, endorsement]).suffix(2 * Self.endorsementsMax)
        } else {
            // Without this link, the earlier endorsements no longer lead to the current CA.
            cluster.endorsements = []
        }
        step.put(cluster)
        return step.done(fingerprint)
    }
}
