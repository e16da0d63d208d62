import CLibFuzzer
import Foundation

/// Runs the target that `CREDENCE_FUZZ_TARGET` names under libFuzzer, which reads the arguments.
@main
enum Fuzz {
    typealias Target = @Sendable ([UInt8]) -> Void

    /// `Tests/Scripts/fuzz` reads the names from these lines. The targets up to `jws` parse what anybody can send.
    private static let targets: [String: Target] = [
        "handler": HandlerTarget.request,
        "request": HTTPTargets.request,
        "chunked": HTTPTargets.chunked,
        "proxy-header": HTTPTargets.proxyHeader,
        "url": HTTPTargets.url,
        "forwarded-certificate": CertificateTargets.forwarded,
        "pem": CertificateTargets.pem,
        "der": CertificateTargets.der,
        "crl": CertificateTargets.revocationList,
        "json": JOSETargets.json,
        "jws": JOSETargets.jws,
        "jwk": JOSETargets.jwk,
        "response": HTTPTargets.response,
        "websocket": HTTPTargets.webSocket,
        "peer-frame": StateTargets.peerFrames,
        "command": StateTargets.commands,
        "snapshot": StateTargets.snapshot,
        "backup": StateTargets.backup,
        "journal": StateTargets.journal,
        "cbor": FileTargets.cbor,
        "configuration": FileTargets.configuration,
        "text": FileTargets.text,
        "csv": FileTargets.csv,
        "api-keys": FileTargets.apiKeys,
    ]

    /// The limit is in CPU time, so that a busy machine causes no false findings.
    private static let secondsPerInputMax: Int = 5

    private static let target: Target? = targets[setting("CREDENCE_FUZZ_TARGET")]

    static func setting(_ name: String) -> String {
        guard let value: String = ProcessInfo.processInfo.environment[name] else {
            fatalError("\(name) is not set; start this program with Tests/Scripts/fuzz")
        }
        return value
    }

    static func main() {
        require(target != nil, "the target does not exist")
        var count: Int32 = CommandLine.argc
        var arguments: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = unsafe CommandLine.unsafeArgv
        let status: Int32 = unsafe LLVMFuzzerRunDriver(&count, &arguments) { data, size in
            Fuzz.run(unsafe Array(UnsafeBufferPointer(start: data, count: size)))
            return 0
        }
        exit(status)
    }

    private static func run(_ input: [UInt8]) {
        let start: Int = clock()
        target?(input)
        require(clock() - start <= secondsPerInputMax * 1_000_000, "the input took too much CPU time")
    }
}

/// Stops the process, which makes libFuzzer save the input.
func require(_ condition: Bool, _ message: @autoclosure () -> String, file: String = #fileID, line: Int = #line) {
    if condition { return }
    FileHandle.standardError.write(Data("\(file):\(line): \(message())\n".utf8))
    abort()
}

extension [UInt8] {
    var text: String { String(decoding: self, as: UTF8.self) }

    var lines: [[UInt8]] { split(separator: UInt8(ascii: "\n")).map(Array.init) }

    /// Reads the input whole and in pieces, and requires the same result. The input determines the sizes of the pieces.
    @discardableResult
    func readInAnyPieces<Result: Equatable>(_ read: ([[UInt8]]) -> Result) -> Result {
        var pieces: [[UInt8]] = []
        var start: Int = 0
        while start < count {
            let end: Int = Swift.min(count, start + 1 + (Int(self[start]) + count + pieces.count) % 11)
            pieces.append(Array(self[start..<end]))
            start = end
        }
        let whole: Result = read([self])
        let split: Result = read(pieces)
        require(whole == split, "the result depends on how the input is split: \(whole) or \(split)")
        return whole
    }
}
