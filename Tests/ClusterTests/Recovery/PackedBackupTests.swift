import FoundationEssentials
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

        @Test("a tar archive or a compressed copy fails the check only if it has something that the directory lacks")
        func tar() async throws {
            try await run(
                """
                for name in a.tar a.tar.gz a.tgz; do reset; tar -caf b/$name good; passes; done
                credence snapshot restore b --data r --advertise 127.0.0.1:1 --encrypt-keystore false --yes
                reset; tar -czf b/earlier.tar.gz earlier; passes
                reset; echo text > sudo.audit.log; tar -czf b/etc.tar.gz ca.crt sudo.audit.log; passes
                reset; gzip -c sudo.audit.log > b/sudo.audit.log.gz; passes
                reset; gzip -c $export > b/copy.audit.gz; passes
                reset; tar -cf inner.tar good; cp inner.tar b; tar -czf b/outer.tgz inner.tar; passes

                reset; tar -czf b/a.tgz good; cp earlier/*.audit b; fails "good/${export#b/}, which the directory lacks"
                reset; mv $export renamed; tar -czf b/a.tgz renamed; fails 'it has renamed'
                reset; gzip -c $export > copy.audit.gz; rm $export; tar -cf b/a.tar copy.audit.gz; fails 'it has copy.audit.gz'
                reset; tar -czf b/outer.tgz inner.tar; fails 'it has inner.tar, which was not searched'
                reset; gzip -c $export > changes.audit.1.gz; tar -cf b/a.tar changes.audit.1.gz; fails 'it has changes.audit.1.gz'
                reset; openssl enc -aes-256-cbc -pbkdf2 -a -k secret < $export > a.audit.enc; tar -cf b/a.tar a.audit.enc; fails a.audit.enc
                reset; touch -d '1 hour ago' inner.tar; tar -czf b/outer.tgz inner.tar; passes
                reset; cp $backup other; printf x | dd of=other bs=1 seek=9000 conv=notrunc
                tar -cf b/a.tar other; fails 'it has other'
                touch -d '1 hour ago' other; tar -cf b/a.tar other; passes

                reset; tar -czf b/a.tgz good; truncate --size=-20 b/a.tgz; fails 'could not be read with gzip'
                reset; tar -cf b/a.tar good; truncate --size=2000 b/a.tar; fails 'could not be read'
                reset; tar -czf b/a.tgz good; program=$(command -v credence)
                PATH=/nonexistent "$program" snapshot inspect b 2> said && exit 1
                grep 'could not be read with gzip' said
                grep -e --accept-loss said && exit 1
                grep 'not installed' said
                """)
        }

        @Test(
            "the same holds for xz and zip", .ci,
            .enabled("needs xz, zip and unzip: see cluster/test") {
                ["xz", "zip", "unzip"].allSatisfy { FileManager.default.fileExists(atPath: "/usr/bin/\($0)") }
            })
        func otherFormats() async throws {
            try await run(
                """
                reset; xz --keep $export; tar -cJf b/a.tar.xz good; passes
                cp earlier/*.audit b; rm b/a.tar.xz; fails $export.xz
                reset; echo > 'good/-[a]*'; zip -r b/a.zip good; passes
                cp earlier/*.audit b; fails 'which the directory lacks'
                """)
        }
    }
}
