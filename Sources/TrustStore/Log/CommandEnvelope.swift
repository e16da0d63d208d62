import JOSE

/// The encoding that proposals and commands share: the size limit, the version and the kind.
enum CommandEnvelope {
    static func encode(_ proposal: Proposal, stampedAtMilliseconds stamp: Int64? = nil) -> [UInt8] {
        RecordEncoder.encode { encoder in
            Command.version.encode(as: "v", into: &encoder)
            proposal.kind.name.encode(as: "kind", into: &encoder)
            stamp.encode(as: "stamped_at_milliseconds", into: &encoder)
            proposal.requestID.encode(as: "request_id", into: &encoder)
            proposal.proposedAfter.encode(as: "proposed_after", into: &encoder)
            encoder.put("actor", record: proposal.actor)
            encoder.put("body", record: proposal.applied)
        }
    }

    /// Decodes the envelope. The version is checked first, because a later version may give the other fields a
    /// different meaning.
    ///
    /// - Parameter readStamp: Reads the timestamp, which a command has and a proposal does not.
    static func open<Stamp>(
        _ bytes: [UInt8], bytesMax: Int, _ readStamp: (inout JSONObjectReader) throws(JSONFieldError) -> Stamp
    ) throws(CommandError) -> (Proposal, Stamp) {
        guard bytes.count <= bytesMax else { throw .tooLarge(bytesMax: bytesMax) }
        let json: JSON
        do throws(JSONError) { json = try JSON(trusting: bytes) } catch { throw .notJSON(error) }
        let version: Int64
        let kind: String
        var reader: JSONObjectReader
        do throws(JSONFieldError) {
            reader = try JSONObjectReader(json)
            version = try reader.integer("v")
            kind = try reader.string("kind")
        } catch {
            throw .malformed(error)
        }
        guard version == Command.version else { throw .unsupportedVersion(version) }
        guard let changeType = Registry.changes[kind] else { throw .unknownKind }
        do throws(JSONFieldError) {
            let stamp = try readStamp(&reader)
            let proposal = Proposal(
                requestID: try .read("request_id", max: nil, from: &reader),
                proposedAfter: try .read("proposed_after", max: nil, from: &reader),
                actor: try .read("actor", max: nil, from: &reader),
                applied: try changeType.init(json: try reader.value("body"), context: "body"))
            try reader.finish()
            return (proposal, stamp)
        } catch {
            throw .malformed(error)
        }
    }
}
