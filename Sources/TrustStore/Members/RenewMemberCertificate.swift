package import Raft

/// Stores a new certificate for a member's existing key. The leader proposes it before the current certificate expires.
package struct RenewMemberCertificate: AppliedChange {
    static let kind = ChangeKind("renew_member_certificate", event: "cluster-member-certificate-renewed")
    var facts: ChangeFacts { .neutral }

    package var member = MemberID(high: 0, low: 0)
    /// The SPKI of the certificate's key. The change is rejected if the member has a different key.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    /// The certificate that is replaced. Nil if it has expired.
    package var former: FormerCertificateRecord?

    init() {}

    package init(_ member: MemberID, publicKey: [UInt8], certificate: [UInt8], former: FormerCertificateRecord? = nil) {
        self.member = member
        self.publicKey = publicKey
        self.certificate = certificate
        self.former = former
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member, shown: true)
        visit("public_key", &publicKey, .blob)
        visit("certificate", &certificate, .blob)
        visit("former", &former)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.member(member)
        guard record.publicKey == publicKey else {
            throw CommandRefusal(.memberChanged, "the certificate is for another key than the member has")
        }
        record.certificate = certificate
        let now = step.now
        var kept = record.formerCertificates.filter { $0.expiresAt >= now }
        if let former { kept.append(former) }
        record.formerCertificates = kept.suffix(StateLimits.formerCertificatesMax)
        step.put(record)
        return step.done(member.description)
    }
}
