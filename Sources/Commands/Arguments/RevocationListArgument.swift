import Crypto
import Intake
import Notation

/// Reads the CRL files that a command names.
enum RevocationListArgument {
    static let bytesMax: Int = RevocationList.derBytesMax

    static func isURL(_ text: String) -> Bool { text.contains("://") }

    /// The body of an import. A single file is not converted, because PEM would add a third to its size.
    static func body(of paths: [String]) throws(CommandFailure) -> [UInt8] {
        if paths.count == 1 {
            return try withoutPrivateKey(try FileArgument.read(paths[0], bytesMax: bytesMax), from: paths[0])
        }
        return Array(try pems(paths).joined().utf8)
    }

    /// A CA may keep its certificate, its key and its CRL in one PEM file.
    static func withoutPrivateKey(_ bytes: [UInt8], from path: String) throws(CommandFailure) -> [UInt8] {
        guard !RevocationListFile.isDER(bytes), hasPrivateKey(bytes) else { return bytes }
        // The member skips a damaged CRL beside a valid one, with a warning.
        do throws(RevocationListError) {
            return Array(
                try RevocationListFile.encodings(in: RevocationListEncoding.derOrPEM(bytes)).map {
                    PEM.encode(label: "X509 CRL", $0)
                }.joined().utf8)
        } catch {
            throw .refused("\(path): \(error)")
        }
    }

    /// The standard library's search for a sequence takes seconds for a large CRL.
    private static func hasPrivateKey(_ bytes: [UInt8]) -> Bool {
        !ArraySlice(PlainText.searchable(bytes).utf8).positions(of: "PRIVATE KEY-").isEmpty
    }

    /// Throws before it converts a file that exceeds the limit together with the earlier ones.
    static func pems(_ paths: [String]) throws(CommandFailure) -> [String] {
        var texts: [String] = []
        for path in paths {
            let bytes: [UInt8] = try FileArgument.read(path, bytesMax: bytesMax)
            guard texts.reduce(bytes.count, { $0 + $1.utf8.count }) <= bytesMax else {
                throw .refused(
                    "the CRL files are larger than the limit of \(bytesMax >> 20) MiB together; pass fewer at a time")
            }
            texts.append(try pem(in: bytes, from: path))
        }
        return texts
    }

    /// Only the CRLs of the file, so that a private key in it is not sent.
    static func pem(_ path: String) throws(CommandFailure) -> String {
        try pem(in: try FileArgument.read(path, bytesMax: bytesMax), from: path)
    }

    static func pem(in bytes: [UInt8], from path: String) throws(CommandFailure) -> String {
        do throws(RevocationListError) {
            let lists: [[UInt8]] = try RevocationListFile.encodings(in: RevocationListEncoding.derOrPEM(bytes))
            guard lists.allSatisfy(RevocationListFile.isList) else { throw .malformed }
            return lists.map { PEM.encode(label: "X509 CRL", $0) }.joined()
        } catch {
            throw .refused("\(path): \(error)")
        }
    }
}
