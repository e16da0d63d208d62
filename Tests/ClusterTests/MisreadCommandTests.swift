import Testing

extension ClusterTests {
    @Suite("Commands that users can misread")
    struct MisreadCommandTests {
        @Test("trust add rejects a certificate file, and add-certificate needs a choice of access")
        func trust() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run("openssl req -x509 $NEW_KEY -subj /CN=kiosk -keyout kiosk.key -out kiosk.crt")
                let refused = try await shell.attempt("credence trust add kiosk.crt")
                #expect(refused.exitCode == 2 && refused.errorOutput.contains("add-certificate kiosk.crt"))
                #expect(try await shell.run("credence trust list-tokens --format json") == "[]")
                let undecided = try await shell.attempt("credence trust add-certificate kiosk.crt")
                #expect(undecided.exitCode == 2 && undecided.errorOutput.contains("--admin"))
                #expect(try await !shell.run("credence trust list").contains("kiosk"))
                let added = try await shell.attempt("credence trust add-certificate kiosk.crt --admin")
                #expect(added.exitCode == 0 && added.output.isEmpty, "\(added.transcript)")
                let edited = try await shell.run("credence trust edit kiosk --restricted 2>&1")
                #expect(edited.wholeMatch(of: /Changed the certificate "kiosk", fingerprint [0-9a-f]{64}/) != nil)
            }
        }

        @Test("key rotate replaces the key that signs by default, and names the key that it leaves")
        func rotation() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run("credence key rotate --algorithm EdDSA --activate-in 0")
                #expect(try await shell.run("credence key rotate --format json | jq -r .algorithm") == "ES256")
                _ = try await eventually("the new key is the default") {
                    try await shell.attempt("credence key default EdDSA; credence key list | grep 'EdDSA *active'")
                        .exitCode == 0 ? true : nil
                }
                let rotated = try await shell.attempt("credence key rotate --format json | jq -r .algorithm")
                #expect(rotated.line == "EdDSA" && rotated.errorOutput.contains("ES256"), "\(rotated.transcript)")
            }
        }
    }
}
