import TestTraits
import Testing

extension ClusterTests {
    @Suite("The passphrase that a restore generates for the service")
    struct RestoredServiceTests {
        /// The mock of `systemctl` runs `ON_STOP` when the restore stops the service, and cannot start the service.
        private static let setup = #"""
            unset CREDENCE_KEYSTORE_PASSPHRASE
            credence snapshot save backup --key-in-clear
            mkdir etc; printf 'data: restored\nname: m5\nadvertise: ["127.0.0.1:1"]\n' > etc/credence.yaml
            echo "listen: 127.0.0.1:$port" >> etc/credence.yaml
            cat > bin/systemctl <<'END'
            #!/bin/sh
            case "$*" in *ExecStart*) echo "$PWD/etc/credence.yaml" ;; stop*) eval "${ON_STOP-}" ;; *) exit 1 ;; esac
            END
            chmod +x bin/systemctl
            restore() {
                credence snapshot restore backup --config etc/credence.yaml --start --yes 2> said && exit 1
                cat said; grep -F "$1" said
            }
            opens() { credence member rekey --data restored --keystore-passphrase-file etc/passphrase --encrypt-keystore false; }

            """#

        private func run(_ script: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let port = try await FreePorts.take()
                try await ClusterShell(cluster, directory: "\(cluster.directory)/shell").run(
                    "port=\(port)\n" + Self.setup + script)
            }
        }

        @Test("the other files beside the configuration are kept", .ci)
        func otherFiles() async throws {
            try await run(
                """
                echo mine > etc/passphrase.new
                restore 'the member is set up'
                grep -x mine etc/passphrase.new; opens
                """)
        }

        @Test("a passphrase file that appears during the restore is kept, and a second attempt uses it", .ci)
        func fileAppears() async throws {
            try await run(
                """
                ON_STOP='echo my-own-passphrase > etc/passphrase' restore 'repeat the command'
                restore 'the member is set up'
                grep -x my-own-passphrase etc/passphrase; opens
                """)
        }
    }
}
