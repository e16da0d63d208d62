import TestTraits
import Testing

extension ClusterTests {
    @Suite("Archives and compressed files in a backup directory")
    struct PackedBackupTests {
        private static let functions = """
            reset() { rm -rf b; cp -r good b; export=$(ls b/*.audit); backup=$(ls b/*.snapshot); }
            passes() { credence snapshot inspect b 2> said; }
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
                    tar -xf b/$name -C b --strip-components 1; passes
                done
                reset; tar -czf b/a.tgz earlier ca.crt; gzip --keep $export; passes
                truncate --size=-20 b/a.tgz; fails a.tgz
                reset; rm $export; tar -czf b/later.tgz good
                credence snapshot restore $backup --data r --advertise 127.0.0.1:1 --encrypt-keystore false --yes 2> said && exit 1
                grep later.tgz said
                reset; tar -cf inner.tar good; tar -czf b/outer.tgz inner.tar; fails outer.tgz
                cp inner.tar b; passes
                reset; tar -cf b/a.tar good; truncate --size=512 b/a.tar; fails a.tar
                gzip b/a.tar; fails a.tar.gz
                reset; mv $export b/$'M\\xe4rz.audit'; fails rz.audit
                reset; mkdir b/$'M\\xe4rz'; mv $export b/M*; fails 'not UTF-8'
                reset; tar -czf b/a.tar good; sha256sum b/a.tar | tee b/a.tar.SHA256 > b/a.tar.sha256sum; gzip < ca.crt > b/ca.gz; passes
                reset; tar -cz good | openssl enc -aes256 -pbkdf2 -k x > b/a.tar.gz.enc; fails a.tar.gz.enc
                reset; tar -czf b/a.tar.gz earlier; tar -cz good | base64 > b/a.tar.gz.asc; fails a.tar.gz.asc
                reset; sed 's/CERTIFICATE/PGP SIGNATURE/' ca.crt > b/a.tar.gz.asc; passes
                sed 's/CERTIFICATE/PGP SIGNED MESSAGE/' ca.crt > b/a.tar.gz.sha256.asc; touch b/a.tar.gz.done; passes
                touch b/a.tar.gz.ok; tar -cv good > /dev/null 2> b/a.tar.gz.list; b2sum good/* > b/a.tar.gz.b2; passes
                reset; tar -cz good | openssl enc -aes256 -pbkdf2 -k x > b/a.tar.gz.enc.done; fails a.tar.gz.enc.done
                reset; echo "vault:v1:$(tar -cz good | base64 -w0)" > b/a.tar.gz.vault; fails a.tar.gz.vault
                for name in A.TAR.enc a.tar-2.enc a.tgz~; do
                    reset; tar -cz good | openssl enc -aes256 -pbkdf2 -k x > b/$name; fails $name
                done
                reset; printf '\\xff\\xfeo\\0k\\0' > b/a.tar.log; touch b/a.target; passes
                reset; echo 'Not Found' > b/a.tar.gz; fails a.tar.gz
                reset; tar -cf n.bak good; tar -czf b/a.tgz n.bak; fails a.tgz
                reset; tar -czf b/a.gz good; passes; cp earlier/*.audit b; fails a.gz
                reset; gzip < $export > b/audit.jsonl.gz; cp earlier/*.audit b; fails audit.jsonl.gz
                reset; tar -cf b/a.tgz good; passes; cp earlier/*.audit b; fails a.tgz
                reset; mv $export audit.jsonl; tar -czf b/a.tgz audit.jsonl; fails a.tgz
                reset; gzip $export; fails $export.gz
                reset; gzip --keep $export; cp earlier/*.audit b; fails $export.gz
                reset; tar -czf b/a.tgz good; cp earlier/*.audit b; touch -d '1 hour ago' b/a.tgz; credence snapshot inspect b
                """)
        }
    }
}
