import JOSE

/// What proposals and commands have in common on the outside: size bound, version, kind.
enum CommandEnvelope {
    static func encode(_ proposal: Proposal, stampedAtMilliseconds stamp: Int64? = nil) -> [UInt8] {
        RecordEncoder.encode { encoder in
            Command.version.encode(as: "v", into: &encoder)
            proposal.kind.name.encode(as: "kind", into: &encoder)
            stamp.encode(as: "stamped_at_milliseconds", into: &encoder)
            proposal.requestID.encode(as: "request_id", into: &encoder)
            proposal.proposedAfter.encode(as: "proposed_after", into: &encoder)
            encoder.put("actor", record: proposal.actor)
            // The change that comes by the thousand is written by code made for its type.
            if let usual = proposal.change(RevokeToken.self) {
                encoder.put("body", record: usual)
            } else {
                encoder.put("body", record: proposal.applied)
            }
        }
    }

    /// The version is judged before anything else is looked at: a later version may mean something
    /// else by every other field.
    ///
    /// - Parameter readStamp: what a command has more than a proposal.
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
        guard let change = Registry.changes[kind] else { throw .unknownKind }
        do throws(JSONFieldError) {
            let stamp = try readStamp(&reader)
            let proposal = Proposal(
                requestID: try .read("request_id", max: nil, from: &reader),
                proposedAfter: try .read("proposed_after", max: nil, from: &reader),
                actor: try .read("actor", max: nil, from: &reader),
                applied: try change.init(json: try reader.value("body"), context: "body"))
            try reader.finish()
            return (proposal, stamp)
        } catch {
            throw .malformed(error)
        }
    }
}
