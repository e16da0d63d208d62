import TestTraits
import Testing

extension ClusterTests {
    @Suite("Archives and compressed files in a backup directory")
    struct PackedBackupTests {
        private static let functions = """
            reset() { rm -rf b; cp -r good b; export=$(ls b/*.audit); backup=$(ls b/*.snapshot); }
            passes() { credence snapshot inspect b 2> said; test "$(grep -c skipped said)" = 0; }
            fails() { credence snapshot inspect b 2> said && exit 1; grep -F "$1" said; }

            """

        private func run(_ script: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence snapshot save good/ --key-in-clear; credence revoke --kind owner --unseen one; credence audit export good
                    cp -r good earlier; credence revoke --kind owner --unseen two; credence audit export good
                    """)
                try await shell.run(Self.functions + script)
            }
        }

        @Test("an archive or a compressed export that may have later changes fails the check")
        func refused() async throws {
            try await run(
                """
                for name in a.tar a.tar.gz a.tgz; do
                    reset; tar -caf b/$name good; cp earlier/*.audit b; fails "b/$name"
                    grep -e --accept-loss said && exit 1
                    tar -xf b/$name -C b --strip-components 1; rm b/$name; passes
                done
                reset; gzip $export; fails $export.gz
                reset; gzip --keep $export; cp earlier/*.audit b; fails $export.gz
                reset; tar -czf b/a.tgz earlier; touch -d '1 hour ago' b/a.tgz; credence snapshot inspect b
                """)
        }
    }
}
