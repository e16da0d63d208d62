import Testing

extension ClusterTests {
    @Suite("Undoing mass revocations, and revoking from leaked text")
    struct UndoAndLeakTests {
        private static let newKey = "credence token create --api-key --scope orders --audience api --subject"

        @Test("the printed commands undo a revocation of descendants and of everything, also after a restore")
        func undo() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    backend=$(credence token create --subject backend --scope admin)
                    as() { CREDENCE_TOKEN=$backend "$@" --ca ca.crt --address \(await cluster[0].address); }
                    for n in 1 2 3 4; do as \(Self.newKey) customer/$n > key; done
                    as credence trust issue --name deputy --out deputy --admin
                    as credence client create portal --scope read --audience @cluster
                    credence snapshot save backup --key-in-clear
                    works() { credence token verify - --audience api < key; }
                    undo() { bash -ec "$(sed -n 's/^To [^:]* as an administrator: //p' said)" 2> undone; }

                    echo "$backend" > leaked
                    echo no | script -qec 'credence revoke - --with-descendants < leaked' /dev/null > declined && exit 1
                    grep '4 API keys' declined
                    credence revoke backend --with-descendants --accept-remaining 2> said
                    grep 'permanently ends 1 OAuth client' said
                    works && exit 1
                    id=$(grep -oP 'administrator: credence revoke undo \(shell.option) \\K[0-9]+' said)
                    echo no | script -qec "credence revoke undo $id" /dev/null > declined && exit 1
                    grep 'Certificate "deputy"' declined
                    credence revoke undo "$id" --dry-run --format json | jq -e '.api_keys == 4 and .administrators_count == 1'
                    works && exit 1
                    undo
                    grep 'permanently ended 1 OAuth client' undone
                    works
                    credence trust explain deputy.crt
                    credence token verify - < leaked && exit 1
                    bash -ec "$(sed -n 's/^To bring back the owner.*LEAKED: //p' said)"
                    credence token verify - < leaked

                    credence revoke everything --before now 2> said
                    works && exit 1
                    undo
                    works
                    credence audit export later.audit
                    """)
                try await cluster.kill(cluster[0])
                let restored = try await cluster.newMember("r1")
                try await shell.run(
                    "credence snapshot restore backup --replay later.audit --yes --data \(restored.data) --name r1 --advertise \(restored.address) --encrypt-keystore false"
                )
                try await cluster.start(restored)
                try await shell.run("credence token verify - --audience api --data \(restored.data) < key")
            }
        }

        @Test(
            "in a long log, neither the cluster's CA nor a secret outside the role keeps a later batch from being revoked"
        )
        func unrevocableItems() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    key() { credence token create --api-key --name $1 --subject $2 --prefix $1 --scope orders --audience api > $1; }
                    key aaa billing; key yyy customer/1; key zzz customer/2
                    seq -f 'm-request-%012g' 25000 > requests
                    cat ca.crt requests zzz | credence revoke - 2> said
                    credence token verify - --audience api < zzz && exit 1

                    key xxx customer/3
                    own=$(credence token create --subject job --scope admin)
                    { echo "$own"; cat requests xxx; } | credence revoke - --token "$own" --address \(await cluster[0].address) --ca ca.crt
                    credence token verify - --audience api < xxx && exit 1

                    credence role create support --allow revoke --subject 'customer/*'
                    role=$(credence token create --subject support --scope role:support)
                    cat aaa requests yyy | credence revoke - --token "$role" --address \(await cluster[0].address) --ca ca.crt 2> said && exit 1
                    grep 'your role cannot revoke' said
                    credence token verify - --audience api < yyy && exit 1
                    credence token verify - --audience api < aaa
                    """)
            }
        }

        @Test("a long log is sent in batches, and binary input or a file name gets advice")
        func leak() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    \(Self.newKey) a --prefix aaa > first; \(Self.newKey) b --prefix zzz > last
                    credence trust issue --name device --out device --restricted
                    { cat first; seq -f 'm-request-%012g' 25000; base64 < device.key; echo; base64 < last; } > app.log
                    credence revoke app.log 2> said && exit 1
                    grep -F 'credence revoke \(shell.option) - < app.log' said
                    grep -e --unseen said && exit 1
                    cat first ca.crt > prod.env
                    credence revoke prod.env --dry-run 2> said && exit 1
                    grep -F 'credence revoke \(shell.option) - --dry-run < prod.env' said
                    gzip < app.log | credence revoke - 2> said && exit 1
                    grep 'compressed with gzip' said
                    \(Self.newKey) logged > logged
                    { cat logged; echo; gzip < first; echo done; } | credence revoke - --format json > said && exit 1
                    jq -e '.warnings[0] | contains("compressed with gzip")' said
                    credence token verify - --audience api < logged && exit 1
                    \(Self.newKey) current > current
                    { cat current; gzip < first; } | credence revoke - 2> said && exit 1
                    grep 'only part of the input was searched' said
                    credence token verify - --audience api < current && exit 1
                    credence revoke - --format json < app.log | jq -e '.outcome == "revoked" and (.matches | length) == 3'
                    for key in first last; do credence token verify - --audience api < $key && exit 1; done
                    credence trust explain device.crt && exit 1

                    \(Self.newKey) beside > beside
                    openssl genpkey -algorithm ed25519 > unknown.key
                    cat beside unknown.key | credence revoke - > said && exit 1
                    grep 'matches no stored client certificate' said
                    credence token verify - --audience api < beside && exit 1
                    cat beside unknown.key | credence revoke - --accept-remaining
                    credence trust issue --name till --out till --project orders
                    cat beside till.key | credence revoke - --kind token && exit 1
                    echo "TLS_KEY=$(openssl pkey -in till.key -outform der | base64 -w0)" | credence revoke - | grep till
                    { cat beside; echo '{"kty":"OKP","d":"\(String(repeating: "d", count: 43))"}'; } | credence revoke - && exit 1
                    { cat beside; \(Self.newKey) cut | head -c -3; } | credence revoke - && exit 1

                    for n in 1 2 3 4; do \(Self.newKey) c$n; done > four
                    echo no | script -qec 'credence revoke - < four' /dev/null
                    head -n 1 four | credence token verify - --audience api && exit 1
                    seq -f '%022g' 4 > ids
                    echo no | script -qec 'credence revoke tokens - --any-format < ids' /dev/null
                    true
                    """)
            }
        }
    }
}
