package import TrustStore

/// A proposal that members can decode. A leader cannot respond to any other, and an entry with it would halt every member.
package struct EncodedProposal: Sendable {
    let bytes: [UInt8]
    /// What `bytes` decode to. A leader that proposes its own change need not decode them again.
    package let proposal: TrustStore.Proposal

    package init(_ original: TrustStore.Proposal) throws(ProposeError) {
        bytes = original.encode()
        guard bytes.count <= TrustStore.Proposal.encodedBytesMax else { throw .tooLarge }
        do throws(CommandRefusal) {
            proposal = try original.decoded(from: bytes)
        } catch {
            throw .refused(error)
        }
    }
}
