import Testing

extension ClusterTests {
    @Suite("The version command")
    struct VersionTests {
        @Test("it prints the same line as --version, and the libraries only on request")
        func output() async throws {
            let line = try await Command.run(Binary.path, ["--version"]).output
            #expect(try await Command.run(Binary.path, ["version"]).output == line)
            let all = try await Command.run(Binary.path, ["version", "--libraries"]).output
            let names = all.matches(of: /(\w+) \d+\.\d+\.\d+/).map(\.1)
            #expect(names == ["credence", "OpenSSL", "libsodium", "libuv", "libyaml", "SQLite"], "\(all)")
        }
    }
}
