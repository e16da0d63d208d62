import API
import ArgumentParser
import Cluster
import Commands
import Crypto
import EventLoop
import YAMLSyntax

/// `credence version`.
struct VersionCommand: Verb {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "version", abstract: "Print the version of this binary.")

    @Flag(help: "Also print the versions of the C libraries that it uses on this machine.") var libraries: Bool = false

    func perform() async throws(CommandFailure) {
        Terminal.out(Credence.configuration.version)
        if let warning: String = Build.warning { Terminal.error("WARNING: \(warning)") }
        guard libraries else { return }
        Terminal.out(
            """
            OpenSSL \(CryptoLibraries.openSSLVersion)
            libsodium \(CryptoLibraries.sodiumVersion)
            libuv \(EventLoop.libraryVersion)
            libyaml \(YAML.libraryVersion)
            SQLite \(CredenceVersion.ofSQLite)
            """)
    }
}
