import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Renewal of client certificates and token files")
    struct ClientRenewalTests {
        @Test(
            "certificates renew by command and by curl, survive crashes, and are revoked together", .long,
            .needsFakeTime, .needsStrace,
            .enabled("no nginx: see cluster/test") { CertificateProxy.Kind.nginx.isInstalled })
        func certificates() async throws {
            try await withCluster(hoursAhead: -80) { cluster in
                try await CertificateProxy.with(.nginx, in: cluster) { proxy in
                    let run = Run(cluster: cluster, members: await cluster.members, proxy: proxy)
                    try await run.issue()
                    try await cluster.setClocks(hoursAhead: 0)
                    try await run.renewByCommand()
                    try await run.renewByCurl()
                    try await run.resumeAfterCrashes()
                    try await run.revoke()
                    try await run.loseLeader()
                    try await run.endOverlap()
                }
            }
        }

        @Test("a token file is replaced only when it is due, and a failed hook is repeated")
        func tokenFile() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: cluster.directory)
                let connection = "--address \(await cluster[0].address) --ca ca.crt --format json"
                let renew = "credence token renew \(connection) --secret-file billing.client --out token"
                func isRenewed(_ options: String) async throws -> Bool {
                    try JSON(parsing: try await shell.run("\(renew) \(options)"))["renewed"] == true
                }
                try await shell.run(
                    "credence client create billing --scope invoices:read --audience invoices --audience other > billing.client"
                )
                #expect(try await isRenewed("--audience invoices --then 'echo ran | tee -a hook'"))
                #expect(try await !isRenewed("--audience invoices --then 'echo ran | tee -a hook'"))
                #expect(try await shell.run("cat hook; stat -c %a token") == "ran\n600")
                try await shell.run(
                    "credence token verify \"$(cat token)\" --scope invoices:read --audience invoices; chmod 640 token")

                let failed = try await shell.attempt("\(renew) --audience other --then 'exit 7'")
                #expect(failed.exitCode == 1 && failed.errorOutput.contains("exit code 7"), "\(failed.transcript)")
                let token = try await shell.run("cat token")
                #expect(try await isRenewed("--audience other --then 'echo again >> hook'"))
                #expect(try await shell.run("cat hook token; stat -c ' %a' token") == "ran\nagain\n\(token) 640")

                #expect(try await isRenewed("--force --expires-in 3"))
                _ = try await eventually("the token is due") { try await isRenewed("") ? true : nil }

                let kept = try await shell.run("echo wrong > secret; cat token")
                let rejected = try await shell.attempt(
                    "credence token renew \(connection) --secret-file secret --out token --force --client-id $(sed -n s/client_id=//p billing.client)"
                )
                #expect(
                    rejected.exitCode == 1 && rejected.errorOutput.contains("issued no token"), "\(rejected.transcript)"
                )
                #expect(try await shell.run("cat token") == kept)

                try await shell.run(
                    """
                    credence trust issue --name kiosk --out kiosk --project shop
                    credence token renew \(connection) --cert kiosk.crt --key kiosk.key --certificate-bound --out bound
                    curl --fail --cacert ca.crt --cert kiosk.crt --key kiosk.key -H "Authorization: Bearer $(cat bound)" \\
                        'https://\(await cluster[0].address)/auth/verify?project=shop'
                    """)
            }
        }
    }
}

/// The steps of `ClientRenewalTests.certificates`.
private struct Run {
    let cluster: TestCluster
    let members: [Member]
    let proxy: CertificateProxy

    private var shell: ClusterShell { proxy.shell }

    /// The command's steps, in order: the renames of KEY.next, the certificate and the key, and the removal of KEY.next.
    private static let crashes = ["crash1", "crash2", "crash3", "crash4"]
    private static let others = ["curl", "hook", "both", "fingerprint", "access", "remove", "leader"]

    private func renew(_ name: String, at member: Member? = nil) -> String {
        "credence trust renew --address \((member ?? members[1]).address) --ca ca.crt --cert \(name).crt --key \(name).key --format json"
    }

    private func status(_ name: String, at member: Member) async throws -> Int {
        let base = "\(shell.directory)/\(name)"
        return try await member.call("GET", "/1.0/cluster", options: ["--cert", "\(base).crt", "--key", "\(base).key"])
            .status
    }

    private func statuses(_ names: [String]) async throws -> [Int] {
        try await shell.run(ClusterShell.settle)
        return try await proxy.send(names.map { ["certificate": .string($0)] }).map(\.status)
    }

    func issue() async throws {
        try await shell.run(
            """
            issue() { credence trust issue --name "$1" --out "$1" --restricted --projects plant "${@:2}"; cp "$1".crt old-"$1".crt; cp "$1".key old-"$1".key; }
            for name in \((Self.crashes + Self.others).joined(separator: " ")); do
                issue $name --expires-in 100h
                credence trust edit $name --renewable
            done
            issue sensor --expires-in 100h --renewable
            chmod 640 sensor.key
            \(ClusterShell.settle)
            """)
        for name in ["sensor", "leader"] {
            #expect(try JSON(parsing: try await shell.run("\(renew(name)) --then 'touch early'"))["renewed"] == false)
            try await shell.run("cmp \(name).crt old-\(name).crt; test ! -e early; test ! -e \(name).key.next")
        }
    }

    /// A client calls through nginx with the old certificate before, during and after the renewal.
    func renewByCommand() async throws {
        let untilRenewed = """
            until [ -e reloaded ]; do
                \(renew("sensor")) --then 'cmp -s sensor.crt old-sensor.crt || touch reloaded' > /dev/null &
                curl --silent --fail --output /dev/null --rate 10/s --fail-early --cacert server.crt --cert old-sensor.crt --key old-sensor.key \\
                    'https://localhost:\(proxy.port)/?[1-10]' > /dev/null
                wait $!
            done
            \(ClusterShell.settle)
            """
        let results = try await proxy.send([
            ["run": .string(untilRenewed)], ["certificate": "old-sensor"], ["certificate": "sensor"],
        ])
        #expect(
            results.map(\.status) == [200, 200] && results.map { $0.seen["x-auth-name"] } == [["sensor"], ["sensor"]])
        for member in members {
            for name in ["old-sensor", "sensor"] {
                #expect(try await status(name, at: member) == 200, "\(name) at \(member.name)")
            }
        }
        #expect(try await shell.run("stat -c %a sensor.key; ls sensor.key*") == "640\nsensor.key\nsensor.key.lock")
        #expect(try JSON(parsing: try await shell.run(renew("sensor")))["renewed"] == false)
    }

    func renewByCurl() async throws {
        func request(_ file: String) -> String {
            """
            curl --silent --cacert ca.crt --cert old-curl.crt --key old-curl.key -H 'Content-Type: application/pkcs10' \
            -H 'Accept: application/pem-certificate-chain' --data-binary @\(file) https://\(members[2].address)/1.0/certificates/renew
            """
        }
        try await shell.run(
            """
            openssl req -new $NEW_KEY -subj /CN=root/O=admins -addext basicConstraints=CA:TRUE -addext subjectAltName=DNS:evil.example \\
                -keyout curl.key -out curl.csr
            openssl req -in curl.csr -outform DER -out curl.der
            openssl req -new $NEW_KEY -subj /CN=x -keyout other.key -out other.csr
            """)
        let bodies: [(body: JSON, field: String)] = [
            (["certificate_request": "x", "surprise": 1], "surprise"),
            (["certificate_request": true], "certificate_request"), (.object([:]), "certificate_request"),
        ]
        let holder: [String] = [
            "--cert", "\(shell.directory)/old-curl.crt", "--key", "\(shell.directory)/old-curl.key",
        ]
        for (body, field) in bodies {
            let answer: Answer = try await members[2].call("POST", "/1.0/certificates/renew", body, options: holder)
            #expect(answer.status == 400 && answer.error.contains(field), "\(answer.summary)")
        }
        try await shell.run("\(request("curl.csr")) --fail > curl.crt; \(request("curl.der")) --fail | cmp - curl.crt")
        let text = try await shell.run("openssl x509 -in curl.crt -noout -text")
        #expect(text.contains("Subject: CN = curl\n") || text.contains("Subject: CN=curl\n"), "\(text)")
        #expect(
            !text.contains("CA:TRUE") && !text.contains("evil.example") && !text.contains("Server Authentication"),
            "\(text)")
        #expect(try await statuses(["curl", "old-curl"]) == [200, 200])
        let entries: Answer = try await members[2].call(
            "GET", "/1.0/certificates?recursion=1&filter=type+eq+client", options: holder)
        #expect(entries.metadata.arrayValue?.map { $0["name"] } == ["curl"])

        #expect(try await shell.run("\(request("other.csr")) --output /dev/null --write-out '%{http_code}'") == "409")
        try await shell.run(ClusterShell.settle)
        let doctor = try await shell.attempt("credence doctor --brief --format json")
        #expect(doctor.output.contains("two keys claimed the renewal: curl"), "\(doctor.transcript)")
        #expect(try await statuses(["curl", "old-curl"]) == [401, 401])
    }

    func resumeAfterCrashes() async throws {
        var crashes = [("hook", "\(renew("hook")) --then 'kill -9 $PPID'")]
        for (position, name) in Self.crashes.enumerated() {
            // strace counts for each thread, so the path selects the call.
            let path = ["\(name).key.next.staged", "\(name).crt.staged", "\(name).key.staged", "\(name).key.next"][
                position]
            let call: String = path.hasSuffix(".staged") ? "rename" : "unlink"
            let onlyThatCall = "-e trace=/^\(call) -e inject=/^\(call):signal=KILL"
            crashes.append((name, "strace -f -o /dev/null -P \(path) \(onlyThatCall) \(renew(name))"))
        }
        for (name, command) in crashes {
            let killed = try await shell.attempt("\(command) || exit $?")
            #expect(killed.exitCode == 137, "\(name): \(killed.transcript)")
            try await shell.run(
                "\(renew(name)) --then 'touch \(name).ran'; test -e \(name).ran; test ! -e \(name).key.next")
            #expect(try await shell.fingerprint(name) != shell.fingerprint("old-\(name)"))
        }
        try await shell.run(
            """
            cat both.crt both.key > both.pem
            credence trust renew --address \(members[0].address) --ca ca.crt --cert both.pem
            openssl x509 -in both.pem -out both.crt; openssl pkey -in both.pem -out both.key; ! cmp -s both.key old-both.key
            """)
        #expect(Set(try await statuses(crashes.map(\.0) + ["both"])) == [200])
    }

    func revoke() async throws {
        let commands = [
            ("fingerprint", "revoke --kind certificate --unseen"), ("access", "revoke"), ("remove", "trust remove"),
        ]
        // The conflict in `renewByCurl` has revoked the first entry.
        var revokedNames: [String] = ["curl"]
        for (name, command) in commands {
            try await shell.run(renew(name))
            #expect(try await statuses([name, "old-\(name)"]) == [200, 200])
            try await shell.run("credence \(command) \(try await shell.fingerprint("old-\(name)"))")
            #expect(try await statuses([name, "old-\(name)"]) == [401, 401], "\(command)")
            if name == "fingerprint" {
                // Both certificates must stay in the CRL when the revoked entry gets another one.
                try await shell.run("credence trust edit fingerprint --certificate server.crt")
            }
            revokedNames.append(name)
        }
        let files: String = revokedNames.map { "\($0).crt old-\($0).crt" }.joined(separator: " ")
        let serials: [Substring] = try await shell.run(
            "for file in \(files); do openssl x509 -in $file -noout -serial | cut -d = -f 2; done"
        ).split(separator: "\n")
        let list = try await eventually("the CRL has both certificates of each entry") {
            let list = try await shell.run(
                "curl --silent --cacert ca.crt https://\(members[0].address)/crl/cluster.crl | openssl crl -inform DER -noout -text"
            )
            return serials.allSatisfy { list.contains($0) } ? list : nil
        }
        #expect(
            list.split(separator: "Serial Number").count == serials.count + 1, "a superseded certificate is not listed")
    }

    /// The leader stops before the request arrives, and is killed while the request waits for it.
    func loseLeader() async throws {
        let leader = try await cluster.leader(accordingTo: members[0], of: members)
        let survivor = try #require(members.first { $0 != leader })
        try await shell.run(
            """
            kill -STOP \(try await cluster.processID(of: leader))
            \(renew("leader", at: survivor)) &
            until [ -e leader.key.next ] || ! kill -0 $!; do sleep 0.05; done
            kill -KILL \(try await cluster.processID(of: leader))
            wait $! || true
            """)
        try await cluster.kill(leader)
        _ = try await eventually("the next run succeeds") {
            try await shell.attempt(renew("leader", at: survivor)).exitCode == 0 ? true : nil
        }
        try await cluster.start(leader)
        #expect(try await shell.fingerprint("leader") != shell.fingerprint("old-leader"))
        #expect(try await statuses(["leader"]) == [200])
    }

    func endOverlap() async throws {
        try await cluster.setClocks(hoursAhead: 21)
        #expect(try await status("old-sensor", at: members[0]) == 403)
        let throughProxy: [Int] = try await statuses(["old-sensor", "leader"])
        #expect(throughProxy == [401, 200])
    }
}
