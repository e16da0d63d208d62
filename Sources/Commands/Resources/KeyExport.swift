import ArgumentParser
import Bodies
import HTTP
import JOSE

extension KeyCommand {
    struct Export: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Print a public key, for applications that verify tokens themselves.",
            discussion: """
                Most applications should use the JWKS at /.well-known/jwks.json instead, because it is updated \
                when keys rotate. Private keys cannot be exported.
                """)

        @Argument(help: "Key ID (kid). Default: the active key for --algorithm.") var id: String?
        @Option(help: "Algorithm whose active key is exported if no key ID is given.") var algorithm = "ES256"
        @Option(name: .customLong("as"), help: "Format of the public key: pem or jwk.") var form: Form = .pem
        @OptionGroup var connection: ConnectionOptions

        enum Form: String, ExpressibleByArgument, CaseIterable {
            case pem, jwk
        }

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let key = try await remote.get("/1.0/keys/\(PercentEncoding.encode(try await chosen(remote)))", as: KeyFields.self)
            guard let jwk = key.jwk, let pem = key.pem else {
                throw .refused("this \(Table.printable(key.algorithm)) key is a shared secret, so it has no public key and cannot be exported")
            }
            switch form {
            case .jwk: Terminal.out(jwk.json.encodedString)
            case .pem: Terminal.out(connection.format.text(of: ["id": .string(key.id), "pem": .string(pem)]) ?? PEMText.withoutNewlineAtEnd(pem))
            }
        }

        private func chosen(_ remote: Remote) async throws(CommandFailure) -> String {
            if let id { return id }
            let keys = try await remote.getAll("/1.0/keys", of: KeyFields.self)
            guard let id = keys.last(where: { $0.algorithm == algorithm && $0.state == "active" })?.id else {
                throw .notFound("there is no active signing key for \(algorithm); see `credence key list`")
            }
            return id
        }

    }
}
