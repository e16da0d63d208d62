import FoundationEssentials

/// The program under test: the `credence` that was built along with this test program, or the one that
/// CREDENCE_BINARY names.
enum Binary {
    static let path = ProcessInfo.processInfo.environment["CREDENCE_BINARY"] ?? folderOfTests + "/credence"

    static let folderOfTests: String = {
        let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        return String(own.prefix(upTo: own.lastIndex(of: "/") ?? own.startIndex))
    }()
}
