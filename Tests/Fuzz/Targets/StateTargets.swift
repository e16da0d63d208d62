import Crypto
import Raft
import TrustStore

@testable import MemberCore
@testable import Storage

enum StateTargets {
    /// The input is read as a stream of frames, and as the body of one frame.
    static func peerFrames(_ input: [UInt8]) {
        var frames: [PeerFrame] = input.readInAnyPieces(frames(in:))
        if let frame = try? PeerFrame(decoding: input) { frames.append(frame) }
        for frame in frames {
            var encoded: [UInt8] = []
            frame.encode(into: &encoded)
            require(Self.frames(in: [encoded]) == [frame], "the frame does not round-trip: \(frame)")
        }
    }

    private static func frames(in pieces: [[UInt8]]) -> [PeerFrame] {
        var assembler = FrameAssembler()
        var frames: [PeerFrame] = []
        for piece in pieces {
            assembler.append(piece.span)
            do { while let frame = try assembler.next() { frames.append(frame) } } catch { break }
        }
        return frames
    }

    /// Applies one command for each line. A member that restarts afterwards must load the same state from its rows.
    static func commands(_ input: [UInt8]) {
        var state = TrustState()
        var rows: [StateCollection: [[UInt8]: [UInt8]]] = [:]
        for (offset, line) in input.lines.enumerated() {
            guard let command = try? Command(decoding: line) else { continue }
            require((try? Command(decoding: command.encode())) == command, "the command does not round-trip")
            _ = command.change.summary
            for change in state.apply(command, at: LogIndex(UInt64(offset) + 1)).changes {
                rows[change.collection, default: [:]][Array(change.key.utf8)] = change.value
            }
        }
        do {
            let loaded: TrustState = try .load(
                rows.flatMap { collection, table in table.map { (collection.rawValue, $0.key.text, $0.value) } })
            require(loaded == state, "the stored rows give another state")
        } catch {
            require(false, "the stored rows cannot be loaded: \(error)")
        }
    }

    /// SQLite reads the pages of a snapshot, and Credence reads the rows and the bundles of rows. The input is read as
    /// lines of collection, key and value, and as one bundle.
    static func snapshot(_ input: [UInt8]) {
        let rows: [[ArraySlice<UInt8>]] = input.lines.map { $0.split(separator: UInt8(ascii: " "), maxSplits: 2) }
        _ = try? TrustState.load(
            rows.filter { $0.count == 3 }.map { (Array($0[0]).text, Array($0[1]).text, Array($0[2])) })
        guard let bundle = RowBundle(decoding: input.span) else { return }
        require(contents(ofBundle: bundle.encoded) == contents(ofBundle: input), "the bundle does not round-trip")
    }

    private static func contents(ofBundle bytes: [UInt8]) -> [[UInt8]] {
        var contents: [[UInt8]] = []
        let isWhole: Bool = RowBundle.read(bytes.span) { key, value in
            contents += [[], []]
            contents[contents.count - 2].append(key)
            contents[contents.count - 1].append(value)
        }
        require(isWhole, "the two readers of bundles disagree")
        return contents
    }

    static func backup(_ input: [UInt8]) {
        guard BackupFile.expectedByteCount(beginning: input) != nil else { return }
        guard let manifest = try? BackupManifest(decoding: input.lines[1][...], file: "") else {
            return require(false, "a backup has a length but no manifest")
        }
        _ = (manifest.publicJSON, BackupFile.byteCount(manifest))
        let again: BackupManifest? = try? BackupManifest(decoding: manifest.encoded()[...], file: "")
        require(again == manifest, "the manifest does not round-trip")
    }

    /// The fuzzer cannot guess a hash, so the target adds the record's magic number, length and hash.
    static func journal(_ input: [UInt8]) {
        _ = JournalRecord(decoding: input)
        let length: Int = JournalRecord.announcementBytes + input.count + SHA256.byteCount
        var record: [UInt8] = [0xFF] + Array("CREDJN1".utf8)
        record.appendInteger(UInt64(length))
        record += input
        record += SHA256.hash(record)
        guard let decoded = JournalRecord(decoding: record) else { return }
        var encoded: [UInt8] = []
        decoded.encode(into: &encoded)
        require(encoded == record, "the record does not round-trip")
    }
}
