"""Creating and editing tokens, certificates, CAs, clients, keys, issuers and settings, and the commands that the console suggests."""

import json
import pathlib
import random
import subprocess
import tempfile

import samples
from desk import token_id
from flow import flow
from members import until
from provider import identity_provider
from samples import certificates_named, mint, verify


def run_in_shell(cluster, line, directory=None):
    """Runs a command as if it were pasted into bash on the first member."""
    tools = cluster.folder / "bin"
    tools.mkdir(exist_ok=True)
    if not (tools / "credence").exists():
        (tools / "credence").symlink_to(pathlib.Path(cluster.binary).resolve())
    environment = {**cluster.environment, "PATH": f"{tools}:/usr/bin:/bin", "CREDENCE_ADDRESS": f"unix:{cluster.members[0].socket_path}"}
    done = subprocess.run(["bash", "-c", line], capture_output=True, text=True, stdin=subprocess.DEVNULL, env=environment, cwd=directory or cluster.folder)
    assert done.returncode == 0, f"{line}: {done.stderr}"
    return done.stdout.strip()


def press_in_row(page, row_text, button):
    row = f"[...document.querySelectorAll('tbody tr')].find(row => row.innerText.includes({json.dumps(row_text)}))"
    page.press(button, within=row)


@flow("a new token is shown once, and it is found by its subject", long=True)
def new_token(desk, cluster):
    page = desk.admin("tokens")
    page.open_dialog("Create token")
    page.submit("Create token", {"Subject": "carol-the-subject", "Name": "a phone", "Scopes": "orders:read"})
    token = page.run("document.querySelector('.secret').innerText")
    assert verify(cluster, token)["subject"] == "carol-the-subject"
    page.press("Done")
    page.until("the token is gone from the page", f"!document.documentElement.outerHTML.includes('{token}')")
    desk.go(page, "tokens?about=THE-SUBJECT")
    rows = page.run("[...document.querySelectorAll('tbody tr')].map(row => row.innerText)")
    assert len(rows) == 1 and all(text in rows[0] for text in ("a phone", "carol-the-subject", "orders:read", "Active")), rows


@flow("a certificate is added, edited, removed and issued, and an enrollment token is revoked", long=True, may_fail=True)
def certificates(desk, cluster):
    page = desk.admin("certificates")
    page.open_dialog("Add certificate")
    page.choose("Access", "Cluster administrator")
    page.submit("Add certificate", {"Name": "kiosk", "Certificate": samples.certificate(cluster, "kiosk")})
    page.press("kiosk")
    page.open_dialog("Edit")
    page.choose("Access", "Restricted")
    page.submit("Save", {"Projects": "lobby, shop", "Description": "in the lobby"})
    [entry] = certificates_named(cluster, "kiosk")
    assert (entry["restricted"], entry["projects"], entry["description"]) == (True, ["lobby", "shop"], "in the lobby"), entry
    page.sees("in the lobby")
    page.open_dialog("Remove")
    page.submit("Remove")
    assert not certificates_named(cluster, "kiosk")

    page.open_dialog("Issue from CSR")
    page.choose("Access", "Restricted")
    page.submit("Issue certificate", {"Name": "printer", "Certificate signing request": samples.signing_request(cluster, "printer")})
    page.sees("BEGIN CERTIFICATE")
    page.press("Done")
    assert certificates_named(cluster, "printer")[0]["restricted"]

    page.open_dialog("Create enrollment token")
    page.choose("Access", "Restricted")
    page.submit("Create token", {"Name": "newcomer"})
    page.press("Done")
    [request] = [one["metadata"]["request"] for one in cluster.members[0].get("/1.0/operations?recursion=1")["running"] if "newcomer" in json.dumps(one)]
    assert request["restricted"], "a restricted token grants administrator access"
    press_in_row(page, "newcomer", "Revoke")
    page.submit("Revoke")
    assert "newcomer" not in json.dumps(cluster.members[0].get("/1.0/operations?recursion=1"))


@flow("a trusted CA is added, edited, given a CRL and removed", long=True, may_fail=True)
def authorities(desk, cluster):
    def stored():
        return [entry for entry in cluster.members[0].get("/1.0/authorities?recursion=1") if entry["name"] == "office"]

    page = desk.admin("authorities")
    page.open_dialog("Add CA")
    page.choose("Access", "Restricted")
    page.submit("Add CA", {"Name": "office", "CA certificate": samples.certificate(cluster, "office", is_ca=True)})
    page.press("office")
    page.open_dialog("Import CRL")
    page.submit("Import", {"CRL": samples.empty_crl(cluster, "office")})
    page.press("Done")
    page.sees("Current")
    page.open_dialog("Edit")
    page.choose("When the CRL is overdue or missing", "Accept")
    page.submit("Save")
    [entry] = stored()
    assert entry["restricted"] and entry["crl_overdue"] == "warn" and entry["crl"], entry
    page.open_dialog("Remove")
    page.submit("Remove")
    assert not stored()


@flow("a client is created, edited, given a new secret and removed", long=True, may_fail=True)
def clients(desk, cluster):
    def stored():
        return [entry for entry in cluster.members[0].get("/1.0/clients") if entry["name"] == "reports"]

    page = desk.admin("clients")
    page.open_dialog("Create client")
    page.submit("Create client", {"Name": "reports", "Scopes": "a b", "Audiences": "api.example"})
    first_secret = page.run("document.querySelector('.secret').innerText")
    page.press("Done")
    page.press("reports")
    page.sees("Rotate secret")
    page.open_dialog("Edit")
    page.submit("Save", {"Scopes": "a"})
    page.open_dialog("Rotate secret")
    page.submit("Rotate secret", {"Overlap": "1h"})
    assert page.run("document.querySelector('.secret').innerText") != first_secret
    page.press("Done")
    [entry] = stored()
    assert entry["scopes"] == ["a"] and entry["former_secret_until"], entry
    page.open_dialog("Remove")
    page.submit("Remove")
    assert not stored()


@flow("the client dialogs put audiences in the request and in the suggested command", long=True, may_fail=True)
def client_audiences(desk, cluster):
    page = desk.admin("clients")
    page.open_dialog("Create client")
    for label, value in {"Name": "gateway", "Scopes": "a", "Audiences": "one.example\ntwo.example", "Exchange from": "in.example"}.items():
        page.fill(label, value)
    command = page.run("document.querySelector('.equivalent code').textContent")
    assert command == "credence client create --scope a --audience one.example --audience two.example --exchange-from in.example gateway", command
    page.press("Create client")
    sent = until("the request is sent", lambda: [
        json.loads(event["params"]["request"]["postData"]) for event in page.events
        if event["method"] == "Network.requestWillBeSent" and event["params"]["request"]["url"].endswith("/clients") and "postData" in event["params"]["request"]])
    assert sent == [{"name": "gateway", "scopes": ["a"], "audiences": ["one.example", "two.example"], "exchange_from": ["in.example"]}], sent


@flow("a client's fixed claims and token type are set, shown and removed", long=True)
def client_claims(desk, cluster):
    def stored():
        return next(client for client in cluster.members[0].get("/1.0/clients") if client["name"] == "archiver")

    page = desk.admin("clients")
    page.open_dialog("Create client")
    page.choose("Token type (typ)", "JWT")
    page.submit("Create client", {"Name": "archiver", "Audiences": "api.example", "Fixed claims": '{"policy": "readonly"}'})
    page.press("Done")
    assert (stored()["claims"], stored()["token_type"]) == ({"policy": "readonly"}, "JWT"), stored()
    desk.go(page, "clients/" + stored()["client_id"])
    page.sees('{"policy":"readonly"}')
    page.open_dialog("Edit")
    page.submit("Save", {"Fixed claims": ""})
    assert "claims" not in stored() and stored()["token_type"] == "JWT", stored()


@flow("an API key is created, rotated, explained and revoked, and is shown only once", long=True)
def api_key(desk, cluster):
    page = desk.admin("tokens")
    page.open_dialog("Create API key")
    page.submit("Create key", {
        "Name": "orders-42", "Subject": "customer/42", "Scopes": "orders", "Audience": "api.example", "Prefix": "acme", "Metadata": '{"plan": "pro"}'})
    first = page.run("document.querySelector('.secret').innerText")
    verdict = verify(cluster, first)
    assert first.startswith("acme_") and verdict["claims"]["metadata"] == {"plan": "pro"}, verdict
    page.press("Done")
    desk.go(page, "tokens?about=orders-42")
    page.sees(f"acme_…{first[-4:]}")
    page.sees("Never")
    desk.go(page, f"tokens/{verdict['token_id']}")
    page.open_dialog("Rotate")
    page.submit("Rotate key", {"Overlap": "1h"})
    second = page.run("document.querySelector('.secret').innerText")
    assert second != first and verify(cluster, first)["valid"] and verify(cluster, second)["valid"]
    page.press("Done")
    page.sees(f"…{first[-4:]}")
    page.open_dialog("Edit")
    page.submit("Save", {"Scopes": "orders reports", "Expires in": "1 month and 1.5h"})
    claims = verify(cluster, second)["claims"]
    assert claims["scope"] == "orders reports" and claims["metadata"] == {"plan": "pro"} and 0 <= claims["exp"] - claims["iat"] - 2_597_400 < 1_000, claims
    for opener, button, reason in (("Suspend subject", "Suspend", "subject_suspended"), ("Resume subject", "Resume", None),
                                   ("Disable", "Disable key", "key_disabled"), ("Enable", "Enable key", None)):
        desk.go(page, "subjects/customer%2F42" if "subject" in opener else f"tokens/{verdict['token_id']}")
        page.sees(opener)
        page.open_dialog(opener)
        page.submit(button, {"Reason": "ticket 7"})
        assert verify(cluster, second).get("reason") == reason
        desk.go(page, f"tokens/{verdict['token_id']}")
        page.sees("ticket 7" if reason else "Active")
    desk.go(page, "audit?subject=customer/42")
    page.sees("disabled API key")
    desk.go(page, f"tokens?about={second[-4:]}")
    page.sees("orders-42")
    desk.go(page, "debugger")
    page.run(f"(box => {{ box.value = 'Bearer {second}'; box.dispatchEvent(new Event('change')) }})(document.getElementById('token'))")
    page.sees("Subject: customer/42")
    assert second[5:] not in page.run("document.documentElement.outerHTML + document.getElementById('token').value")
    desk.go(page, f"tokens/{verdict['token_id']}")
    page.open_dialog("Revoke key")
    page.submit("Revoke", {})
    until("both secrets are rejected", lambda: not any(verify(cluster, key)["valid"] for key in (first, second)))


@flow("a token shows its last use, and the list can be limited to unused tokens", long=True)
def last_use(desk, cluster):
    first = cluster.members[0]
    first.command("config", "set", "use_report_seconds=1")
    try:
        used, _ = (mint(cluster, subject="usage-check", scopes=["read"], name=name) for name in ("in-use", "idle"))
        verify(cluster, used)
        until("the use is recorded", lambda: first.get("/1.0/tokens?name_or_id=in-use")[0]["last_used_on"])
    finally:
        first.command("config", "set", "use_report_seconds=600")
    page = desk.admin("tokens?about=usage-check")
    cells = page.run("""[...document.querySelectorAll('td[data-label="Last used"]')].map(cell => cell.innerText)""")
    assert sorted(cell.startswith("None recorded") for cell in cells) == [False, True], cells
    page.run("(list => { list.value = '90'; list.dispatchEvent(new Event('change')) })(document.getElementById('search-unused'))")
    page.sees("No tokens match your search.")


@flow("a role is created, narrowed and removed, and the suggested commands do the same", long=True, may_fail=True)
def roles(desk, cluster):
    def stored(name):
        return [role for role in cluster.members[0].get("/1.0/roles") if role["name"] == name]

    def run_shown(page):
        line = page.run("document.querySelector('.equivalent code').innerText")
        page.press("Cancel")
        run_in_shell(cluster, line)

    def limits(name):
        [role] = stored(name)
        return [role[field] for field in ("allow", "subjects", "scopes", "audiences", "expires_in_max")]

    fields = {"Subjects": "till/*", "Scopes": "till:* read", "Audiences": "till.example", "Maximum lifetime": "2d"}
    created = [["tokens"], ["till/*"], ["till:*", "read"], ["till.example"], 172_800]
    page = desk.admin("roles")
    page.open_dialog("Create role")
    page.press("Issue tokens")
    for label, value in {"Name": "typed", **fields}.items():
        page.fill(label, value)
    run_shown(page)
    assert limits("typed") == created, stored("typed")
    page.open_dialog("Create role")
    page.press("Issue tokens")
    page.submit("Create role", {"Name": "till", **fields})
    assert limits("till") == created, stored("till")
    page.press("till")
    page.sees("role:till")
    page.open_dialog("Edit")
    page.press("Read the audit log")
    page.submit("Save", {"Scopes": "till:read"})
    assert limits("till") == [["tokens", "audit"], ["till/*"], ["till:read"], ["till.example"], 172_800], stored("till")
    page.open_dialog("Remove")
    page.submit("Remove")
    assert not stored("till")


@flow("a key is rotated, imported, retired and deleted", long=True)
def keys(desk, cluster):
    def stored(algorithm):
        return [key for key in cluster.members[0].get("/1.0/keys") if key["algorithm"] == algorithm]

    page = desk.admin("keys")
    page.open_dialog("Import key")
    page.submit("Import key", {"Private key": samples.openssl("genpkey", "-algorithm", "ed25519"), "Key ID": "old/key"})
    page.press("old/key")
    page.open_dialog("Delete")
    page.submit("Delete", {"Type delete": "delete"})
    assert not stored("EdDSA")
    page.open_dialog("Rotate key")
    page.choose("Algorithm", "ES384")
    page.submit("Rotate key")
    [key] = until("the key is active", lambda: [key for key in stored("ES384") if key["state"] == "active"])
    desk.go(page, f"keys/{key['id']}")
    page.open_dialog("Retire")
    page.submit("Retire", {"Grace period": "1h"})
    assert stored("ES384")[0]["state"] == "retiring"
    desk.go(page, "keys")
    for option, value in (("ES256", "ES256"), ("Automatic", "automatic")):
        page.open_dialog("Set default algorithm")
        page.choose("Algorithm", option)
        page.submit("Save")
        assert cluster.members[0].get("/1.0/cluster/settings")["token_algorithm"] == value


@flow("an issuer is added and edited, and its rules decide what its tokens grant", long=True, may_fail=True)
def issuers(desk, cluster):
    with identity_provider(desk, cluster, seconds=600) as ask:
        page = desk.admin("issuers")
        page.press("corp")
        page.sees("groups = admins")
        page.open_dialog("Remove")
        page.submit("Remove")
        page.open_dialog("Add issuer")
        page.submit("Add issuer", {"Name": "corp", "Issuer URL": desk.providers[-1], "Audiences": "credence"})
        page.open_dialog("Add rule")
        page.submit("Add rule", {"Conditions": "groups=staff\ngroups=admins", "Scopes": "deploy"})
        token = ask("/tokens")["id_token"]
        assert verify(cluster, token)["scopes"] == ["deploy"]
        page.open_dialog("Edit")
        page.submit("Save", {"Key refresh interval": "10m", "Audience claim": "client_id", "Subject claim": "uid", "Sign-in scopes": "groups"})
        edited = cluster.members[0].get("/1.0/issuers/corp")
        assert [edited[name] for name in ("refresh_seconds", "audience_claim", "subject_claim", "login_scopes")] == [600, "client_id", "uid", ["groups"]], edited
        desk.go(page, "debugger")
        page.fill("Token", token)
        page.sees("Subject: corp:248289761001. Scopes: deploy.")
        desk.go(page, "issuers/corp")
        page.open_dialog("Edit rule")
        page.submit("Save", {"Scopes": "deploy release"})
        # This dialog has no equivalent command, by which `submit` notices that it is still open.
        page.until("the rule is saved", "!document.querySelector('dialog[open]')")
        assert verify(cluster, token)["scopes"] == ["deploy", "release"]
        page.open_dialog("Remove rule")
        page.submit("Remove")
        assert not verify(cluster, token)["valid"]


@flow("the settings page lists every setting with its description, and changes one", may_fail=True)
def settings(desk, cluster):
    before = cluster.members[0].get("/1.0/cluster/settings")
    page = desk.admin("settings")
    shown = page.run("[...document.querySelectorAll('tbody th')].map(cell => [...cell.children].map(part => part.innerText))")
    assert [name for name, _ in shown] == list(before) and all(description for _, description in shown), shown
    press_in_row(page, "nbf_leeway_seconds", "Edit")
    page.fill("nbf_leeway_seconds", "100000")
    page.press("Save")
    page.until("the allowed range is shown", "document.querySelector('dialog [role=alert]').innerText.includes('600')")
    page.submit("Save", {"nbf_leeway_seconds": "7"})
    assert cluster.members[0].get("/1.0/cluster/settings") == {**before, "nbf_leeway_seconds": 7}


@flow("a certificate is shown as renewing automatically once it is made renewable")
def renewable(desk, cluster):
    first = cluster.members[0]
    issued = first.post("/1.0/certificates/issue", {"name": "meter", "certificate_request": samples.signing_request(cluster, "meter")})
    page = desk.admin(f"certificates/{issued['fingerprint']}")
    page.sees("Manual")
    page.open_dialog("Edit")
    page.press("Renewable")
    page.submit("Save")
    page.sees("Automatic")
    assert certificates_named(cluster, "meter")[0]["renewable"]
    desk.go(page, "certificates?about=meter")
    page.sees("Automatic")
    page.sees("None recorded")


@flow("the suggested renewal command grants no more than the expiring certificate has")
def renewal(desk, cluster):
    first, name = cluster.members[0], "../build's $(agent)"
    first.command("trust", "issue", "--name", name, "--expires-in", "2d", "--restricted", "--projects", "web,db", "--out", str(cluster.folder / "agent"))
    first.post("/1.0/certificates", {"name": "scraper", "type": "metrics", "certificate": samples.certificate(cluster, "scraper", days=3)})
    page = desk.admin()
    suggested = "[...document.querySelectorAll('main code')].map(code => code.innerText).filter(text => text.startsWith('credence trust'))"
    page.sees("Certificate scraper expires in")
    page.run("document.querySelectorAll('.alerts details').forEach(alert => { alert.open = true })")
    page.until("both commands are shown", f"{suggested}.length == 2")
    lines = page.run(suggested)
    # The overview refreshes itself, and would look up a certificate that one of the commands replaces.
    desk.go(page, "settings")
    with tempfile.TemporaryDirectory(dir=cluster.folder) as directory:
        pathlib.Path(directory, "NEW.crt").write_text(samples.certificate(cluster, "scraper-2"))
        for line in lines:
            run_in_shell(cluster, line, directory)
        assert len(list(pathlib.Path(directory).glob("*.key"))) == 1, "the new key is not in the current directory"
    renewed, scrapers = certificates_named(cluster, name), certificates_named(cluster, "scraper")
    assert [(entry["restricted"], sorted(entry["projects"])) for entry in renewed] == [(True, ["db", "web"])] * 2, renewed
    assert [entry["type"] for entry in scrapers] == ["metrics"], scrapers
    for entry in renewed:
        first.ask("DELETE", f"/1.0/certificates/{entry['fingerprint']}")


@flow("any text in a suggested command reaches the program unchanged, as one argument")
def quoting(desk, cluster):
    seed = 43
    generator = random.Random(seed)
    alphabet = "ab -='\"\\$`!;&|<>(){}*?~#%\n\r\t\x03\x1b\x7f\x85é\u202e\U0001f511"
    texts = ["".join(generator.choices(alphabet, k=generator.randint(1, 8))) for _ in range(500)]
    page = desk.page()
    page.until("the page is loaded", "Boolean(document.querySelector('#token'))")
    lines = page.run(f"""import(document.querySelector('script').src.replace('main.js', 'shell.js'))
        .then(({{ cli }}) => {json.dumps(texts)}.map(text => cli('x', {{ name: text }}, text)))""")
    assert all(line.isprintable() for line in lines), f"a command has a control character (seed {seed})"
    script = "credence() { printf '%s\\0' \"$@\"; }\n" + "\n".join(lines)
    with tempfile.TemporaryDirectory() as directory:
        output = subprocess.run(["bash"], input=script.encode(), capture_output=True, check=True, cwd=directory).stdout
    expected = [word for text in texts for word in (["x", f"--name={text}", "--", text] if text.startswith("-") else ["x", "--name", text, text])]
    assert output.decode().split("\0")[:-1] == expected, f"seed {seed}"


@flow("the command that a dialog shows does the same as the dialog", long=True, may_fail=True)
def equivalent_commands(desk, cluster):
    first = cluster.members[0]
    page = desk.admin()

    def run_shown(path, button, fields, access=None, row=None):
        desk.go(page, path)
        press_in_row(page, row, button) if row else page.open_dialog(button)
        if access:
            page.choose("Access", access)
        for label, value in fields.items():
            page.fill(label, value)
        line = page.run("document.querySelector('.equivalent code').innerText")
        page.press("Cancel")
        return run_in_shell(cluster, line)

    token = run_shown("tokens", "Create token", {"Subject": "grace o'hara", "Name": "-grace's", "Scopes": "read deploy", "Lifetime": "2h", "Audience": "shop mail"})
    found = verify(cluster, token)
    assert (found["subject"], sorted(found["scopes"]), found["claims"]["aud"]) == ("grace o'hara", ["deploy", "read"], ["shop", "mail"]), found
    run_shown(f"tokens/{token_id(token)}", "Revoke token", {"Reason": "it's a test"})
    assert verify(cluster, token)["reason"] == "token_revoked"

    run_shown("certificates", "Create enrollment token", {"Name": "heidi's desk", "Projects": "a, b"}, "Restricted")
    [request] = [one["metadata"]["request"] for one in first.get("/1.0/operations?recursion=1")["running"] if "heidi" in json.dumps(one)]
    assert request["restricted"] and request["projects"] == ["a", "b"], request

    first.post("/1.0/certificates", {"name": "till", "type": "client", "description": "old", "restricted": False, "certificate": samples.certificate(cluster, "till")})
    run_shown(f"certificates/{certificates_named(cluster, 'till')[0]['fingerprint']}", "Edit", {"Description": " ", "Projects": "shop"}, "Restricted")
    [entry] = certificates_named(cluster, "till")
    assert (entry["description"], entry["restricted"], entry["projects"]) == ("", True, ["shop"]), entry

    run_shown("clients", "Create client", {"Name": "night's job", "Scopes": "a b", "Audiences": "@cluster"})
    run_shown("clients", "Edit", {"Scopes": "b"}, row="night's job")
    assert [client["scopes"] for client in first.get("/1.0/clients") if client["name"] == "night's job"] == [["b"]]

    run_shown("settings", "Edit", {"nbf_leeway_seconds": "9"}, row="nbf_leeway_seconds")
    assert first.get("/1.0/cluster/settings")["nbf_leeway_seconds"] == 9

    run_shown("members", "Add member", {"Name": "m9"})
    run_shown("members", "Revoke", {}, row="m9")
    follower = next(one for one in cluster.members if one is not cluster.leader)
    run_shown(f"members/{follower.name}", "Make leader", {})
    until("leadership is transferred", lambda: cluster.leader is follower)
