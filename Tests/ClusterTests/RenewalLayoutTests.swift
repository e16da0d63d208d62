import FoundationEssentials
import Testing

extension ClusterTests {
    @Suite("Renewal of files with other owners, ACLs and mounts")
    struct RenewalLayoutTests {
        @Test(
            "a renewal keeps who can read a file, or fails before it asks the cluster", .needsFakeTime,
            .enabled("needs root and mount namespaces") {
                try await Command.run("sh", ["-c", "[ $(id -u) = 0 ] && unshare --mount setpriv --reuid 65534 true"])
                    .exitCode == 0
            })
        func layouts() async throws {
            try await withCluster(["m1"], hoursAhead: -80) { cluster in
                let folder: String = try await GuardProgram.makeFolder()
                defer { try? FileManager.default.removeItem(atPath: folder) }
                let layouts = Layouts(
                    shell: try await ClusterShell(cluster, directory: folder), address: await cluster[0].address)
                try await layouts.prepare()
                try await cluster.setClocks(hoursAhead: 0)
                try await layouts.keepAccess()
                try await layouts.alternateUsers()
                try await layouts.followLinks()
                try await layouts.rejectTokenFiles()
                try await layouts.renewCertificates()
            }
        }
    }
}

/// The steps of `RenewalLayoutTests.layouts`. The user 65534 owns the directory `app`.
private struct Layouts {
    let shell: ClusterShell
    let address: String

    private let asUser: String =
        "HOME=$PWD/app CREDENCE_CONFIG_DIR=app/config setpriv --reuid 65534 --regid 65534 --clear-groups"

    private func token(_ path: String) -> String {
        "./program token renew --address \(address) --ca ca.crt --secret-file client --force --out \(path)"
    }

    private func certificate(_ name: String) -> String {
        "./program trust renew --address \(address) --ca ca.crt --cert app/\(name).crt --key app/\(name).key"
    }

    private func mounting(_ path: String) -> String {
        "unshare --mount sh -c 'mount --bind \(path) \(path) && exec \"$@\"' sh"
    }

    private func expectFailure(_ command: String, saying reason: String) async throws {
        let result: Command = try await shell.attempt(command)
        #expect(result.exitCode != 0 && result.errorOutput.contains(reason), "\(command): \(result.transcript)")
    }

    private func access(_ paths: String) async throws -> String {
        try await shell.run("stat -c '%u:%g %a' \(paths); python3 attributes.py show \(paths)")
    }

    func prepare() async throws {
        try Files.write(
            """
            import os, struct, sys
            entries = [(1, 6, -1), (2, 4, 4242), (4, 0, -1), (16, 4, -1), (32, 0, -1)]
            acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
            for path in sys.argv[2:]:
                if sys.argv[1] == "show":
                    print(sorted((name, os.getxattr(path, name)) for name in os.listxattr(path)))
                else:
                    os.setxattr(path, "system.posix_acl_" + sys.argv[1], acl)
            """, to: "\(shell.directory)/attributes.py")
        try await shell.run(
            """
            cp bin/credence program
            mkdir app
            credence client create billing --scope invoices --audience invoices.example > client
            for name in kept foreign mounted; do credence trust issue --name $name --out app/$name --restricted --renewable --expires-in 100h; done
            chmod 755 . program; chmod 644 client ca.crt app/*.crt
            chown -R 65534:65534 app; chown 0:0 app/foreign.crt
            python3 attributes.py access app/kept.key
            """)
    }

    func keepAccess() async throws {
        try await shell.run(
            """
            mkdir inherits; touch inherits/plain app/acl app/readonly
            chmod 640 inherits/plain; chmod 400 app/readonly; chown 65534:65534 app/acl app/readonly
            python3 attributes.py default inherits
            python3 attributes.py access app/acl
            """)
        for (path, user) in [("inherits/plain", ""), ("app/acl", ""), ("app/acl", asUser), ("app/readonly", asUser)] {
            let before: String = try await access(path)
            try await shell.run("\(user) \(token(path)); test -s \(path)")
            #expect(try await access(path) == before, "\(path)")
        }
    }

    func alternateUsers() async throws {
        try await expectFailure("\(token("app/first")) --then false", saying: "--then command failed")
        try await shell.run("\(asUser) \(token("app/first")); test ! -e app/first.pending")
        // Version 0.3.0 left such a lock file.
        try await shell.run("chown 0:0 app/first.lock; \(asUser) \(token("app/first"))")
        #expect(try await shell.run("stat -c '%u %a' app/first") == "65534 600")
    }

    func followLinks() async throws {
        try await shell.run(
            """
            mkdir -m 755 etc; ln -s ../app/env etc/env; ln -s ../app/absent etc/absent
            printf 'A=1\\nTOKEN=%s\\nB=2\\n' "$(cat app/first)" > app/env; chown 65534:65534 app/env
            \(asUser) \(token("etc/env")); \(asUser) \(token("etc/absent"))
            test -L etc/env; test -L etc/absent; test -s app/absent
            . app/env; test "$A$B" = 12; test "$TOKEN" != "$(cat app/first)"; credence token verify "$TOKEN"
            """)
    }

    func rejectTokenFiles() async throws {
        try await shell.run(
            """
            for name in etc/token app/mounted app/foreign private; do echo old > $name; done
            chmod 666 etc/token app/foreign; chown 65534:65534 etc/token
            ln -s ../private app/link; chown -h 65534 app/link; ln -s client alias; mkfifo pipe
            """)
        try await expectFailure("\(asUser) \(token("etc/token"))", saying: "write access to the directory")
        try await expectFailure("\(asUser) \(token("app/foreign"))", saying: "cannot keep the owner")
        try await expectFailure("\(mounting("app/mounted")) \(token("app/mounted"))", saying: "mount its directory")
        try await expectFailure(token("app/link"), saying: "another user's symbolic link")
        try await expectFailure(token("alias"), saying: "--out must be")
        try await expectFailure(token("pipe"), saying: "not a regular file")
        #expect(
            try await shell.run(
                "sort -u etc/token app/mounted app/foreign private; find . -name '*.staged' -o -name '*.pending'")
                == "old")
    }

    func renewCertificates() async throws {
        let before: String = try await access("app/kept.crt app/kept.key")
        let fingerprint: String = try await shell.fingerprint("app/kept")
        try await shell.run(certificate("kept"))
        #expect(try await shell.fingerprint("app/kept") != fingerprint)
        #expect(try await access("app/kept.crt app/kept.key") == before)
        #expect(try await shell.run("stat -c %u app/kept.* | sort -u") == "65534")

        try await expectFailure("\(asUser) \(certificate("foreign"))", saying: "cannot keep the owner")
        try await expectFailure(
            "\(mounting("app/mounted.key")) \(certificate("mounted"))", saying: "mount its directory")
        for name in ["foreign", "mounted"] {
            let current: String = try await shell.run("credence trust show \(name) --format json | jq -r .fingerprint")
            #expect(try await shell.fingerprint("app/\(name)") == current, "\(name)")
        }
    }
}
