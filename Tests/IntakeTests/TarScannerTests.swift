import Crypto
import FoundationEssentials
import Intake
import Notation
import Subprocess
import Testing

@Suite("Listing a tar archive")
struct TarScannerTests {
    /// Returns nil if the archive is malformed or incomplete.
    private func scan(_ bytes: [UInt8], pieceBytes: Int = 4_096) -> [FileSummary]? {
        var scanner = TarScanner()
        var files: [FileSummary] = []
        for start in stride(from: 0, to: bytes.count, by: pieceBytes) {
            guard let found = try? scanner.add(bytes[start...].prefix(pieceBytes)) else { return nil }
            files += found
        }
        guard scanner.isComplete else { return nil }
        return files
    }

    /// Packs the files with the real program, together with a directory and a link.
    private func archive(_ files: [String: [UInt8]], format: String) async throws -> [UInt8] {
        let directory = FileManager.default.temporaryDirectory.appending(path: "credence-tar-\(UUID())")
        defer { try? FileManager.default.removeItem(at: directory) }
        try FileManager.default.createDirectory(at: directory.appending(path: "d"), withIntermediateDirectories: true)
        for (name, bytes) in files { try Data(bytes).write(to: directory.appending(path: name)) }
        try FileManager.default.createSymbolicLink(
            atPath: directory.appending(path: "d/link").path, withDestinationPath: "elsewhere")
        let result = try await run(
            .name("tar"), arguments: ["-c", "--format", format, "--mtime=@1800000000", "-C", directory.path, "d"],
            output: .bytes(limit: 1 << 20))
        try #require(result.terminationStatus.isSuccess)
        return result.standardOutput
    }

    private func header(type: Character, size: [UInt8]) -> [UInt8] {
        var block = [UInt8](repeating: 0, count: 512)
        block[0] = UInt8(ascii: "f")
        block.replaceSubrange(124..<124 + size.count, with: size)
        block[156] = type.asciiValue ?? 0
        let checksum = Array(String(block.reduce(8 * 32) { $0 + Int($1) }, radix: 8).utf8)
        block.replaceSubrange(148..<148 + checksum.count, with: checksum)
        return block
    }

    @Test(
        "every file is listed in any division, and damage never yields another list of complete files",
        arguments: ["gnu", "pax", "ustar"], 0..<UInt64(4))
    func property(format: String, seed: UInt64) async throws {
        var random = SplitMix64(seed: seed)
        var files: [String: [UInt8]] = [:]
        for (number, size) in [0, 511, 512, 513, Int.random(in: 1...5_000, using: &random)].enumerated() {
            let length = Int.random(in: 1...(format == "ustar" ? 80 : 200), using: &random)
            let name = "d/é\(number)" + String(repeating: "n", count: length)
            files[name] = (0..<size).map { _ in UInt8.random(in: 0...255, using: &random) }
        }
        let bytes = try await archive(files, format: format)
        let listed = try #require(scan(bytes))
        #expect(Set(listed.map(\.path)) == Set(files.keys))
        for file in listed {
            let content = try #require(files[file.path])
            #expect(file.sha256 == SHA256.hash(content) && file.byteCount == content.count)
            #expect(file.start == Array(content.prefix(FileSummary.startBytesMax)) && file.modifiedAt == 1_800_000_000)
        }
        #expect(scan(bytes, pieceBytes: Int.random(in: 1...700, using: &random)) == listed)
        #expect(scan(bytes + bytes) == listed + listed)

        for _ in 0..<20 {
            let position = Int.random(in: bytes.indices, using: &random)
            if let cut = scan(Array(bytes[..<position])) { #expect(cut == listed) }
            var damaged = bytes
            damaged[position] ^= UInt8.random(in: 1...255, using: &random)
            if let changed = scan(damaged) { #expect(changed.count == listed.count) }
        }
    }

    @Test("a size can be binary, and metadata beyond the limit is malformed")
    func sizes() {
        let end = [UInt8](repeating: 0, count: 1_024)
        let binary = header(type: "0", size: [0x80] + [UInt8](repeating: 0, count: 10) + [3])
        #expect(scan(binary + [UInt8](repeating: 7, count: 512) + end)?.map(\.start) == [[7, 7, 7]])
        #expect(scan(header(type: "0", size: [0x80] + [UInt8](repeating: 0xFF, count: 11)) + end) == nil)

        for count in [TarScanner.metadataBytesMax, TarScanner.metadataBytesMax + 512] {
            let name = header(type: "L", size: Array(String(count, radix: 8).utf8))
            let bytes = name + [UInt8](repeating: 0x61, count: Int(count)) + header(type: "0", size: []) + end
            #expect((scan(bytes) != nil) == (count == TarScanner.metadataBytesMax))
        }
    }
}
