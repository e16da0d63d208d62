import Crypto
import EventLoop
import FoundationEssentials
import HTTP
import JOSE
import Notation

/// The directory of `apply --secrets-to`. It has one private file for each new client.
struct SecretDirectory {
    private let directory: String

    /// Checks that the file of each new client can be written, because a secret is returned only once.
    init(_ directory: String, for plan: ConfigurationPlan) throws(CommandFailure) {
        self.directory = directory.hasSuffix("/") ? String(directory.dropLast()) : directory
        let clients: [ConfigurationEntry] = plan.changes.compactMap(\.created).filter { $0.kind == .clients }
        guard Set(clients.map(\.name)).count == clients.count else {
            throw .refused("two new clients have the same name, so nothing was changed; choose unique names")
        }
        if let taken: String = clients.map(path(of:)).first(where: PrivateFile.exists) {
            throw .refused("\(taken) already exists, so nothing was changed; remove it, or choose another directory")
        }
        do throws(FileError) {
            try PrivateFile.makeDirectory(directory)
            guard let longest: String = clients.map(path(of:)).max(by: { $0.count < $1.count }) else { return }
            let probe: String = "\(longest).\(Hex.encode(SecureRandom.bytes(4)))"
            try PrivateFile.write([], to: probe)
            try PrivateFile.remove(probe)
        } catch {
            throw .refused("cannot write to \(directory), so nothing was changed: \(error.reason)")
        }
    }

    /// - Parameter inputs: The arguments of `--file`. A later run would read the secrets in one of them as configuration.
    static func check(_ directory: String, inputs: [String]) throws(CommandFailure) {
        guard !["", "-"].contains(directory) else { throw .usage("--secrets-to must be a directory") }
        func components(_ path: String) -> [String] { URL(filePath: path).absoluteURL.standardized.pathComponents }
        let own: [String] = components(directory)
        for input in inputs where own.starts(with: components(input)) {
            let isHidden: Bool = own.dropFirst(components(input).count).contains { $0.hasPrefix(".") }
            guard isHidden else {
                throw .usage("--secrets-to must be outside \(input), which contains the files to apply")
            }
        }
    }

    /// Returns the path of the file.
    func save(id: String, secret: String, of client: ConfigurationEntry) throws(CommandFailure) -> String {
        let content: JSON = ["client_id": .string(id), "client_secret": .string(secret)]
        let bytes: [UInt8] = Array((content.encodedString + "\n").utf8)
        do throws(FileError) {
            try PrivateFile.write(bytes.span, to: path(of: client), replacing: false)
        } catch {
            throw .refused(
                "\(client.label) was created, but its secret cannot be saved: \(error.reason). Get another with `credence client rotate \(ShellWord.quoted(id))`"
            )
        }
        return path(of: client)
    }

    private func path(of client: ConfigurationEntry) -> String {
        "\(directory)/\(PercentEncoding.encode(client.name)).json"
    }
}
