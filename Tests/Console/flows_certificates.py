"""What the console tells an operator about a client certificate."""

import re
import secrets

import samples
from flow import flow
from samples import certificates_named, mint, verify


def trust(cluster, name, **fields):
    pem = samples.certificate(cluster, name)
    cluster.members[0].post("/1.0/certificates", {"name": name, "type": "client", "certificate": pem, **fields})
    return certificates_named(cluster, name)[0]


def changes(page):
    return page.run("[...document.querySelectorAll('td[data-label=Change]')].map(cell => cell.innerText)")


@flow("a certificate is revoked without the tokens of its name, and is still explained and found")
def revoke_certificate(desk, cluster):
    entry = trust(cluster, "turnstile", restricted=True)
    token = mint(cluster, subject="turnstile", name="gate")
    page = desk.admin(f"certificates/{entry['fingerprint']}")
    page.open_dialog("Revoke access")
    assert page.run("document.querySelector('dialog [aria-pressed=true]').innerText") == "Only this certificate"
    page.press("Next")
    page.submit("Revoke access")
    page.press("Done")
    assert certificates_named(cluster, "turnstile")[0]["revoked"] and verify(cluster, token)["valid"]

    page.press("Explain")
    page.sees("Rejected: certificate revoked")

    desk.go(page, "certificates")
    assert "turnstile" not in page.text()
    desk.go(page, "certificates?about=turnstile")
    row = page.run("document.querySelector('tbody tr')?.innerText ?? ''")
    assert "Revoked" in row and "Manual" not in row, row


@flow("the debugger explains a pasted or picked certificate")
def explain_certificate(desk, cluster):
    entry = trust(cluster, "badge-reader", restricted=True)
    samples.certificate(cluster, "unknown-reader")
    page = desk.admin("debugger")
    page.fill("Token", entry["certificate"])
    page.sees("Certificate accepted")
    page.sees("Trust store")
    page.pick("Token or certificate", cluster.folder / "unknown-reader.crt", button="Choose certificate")
    page.sees("Rejected: unknown certificate")
    page.fill("Token", entry["fingerprint"])
    page.sees("Certificate accepted")
    hex_key = secrets.token_hex(32)
    samples.import_keys(cluster, {hex_key: "hex-reader"})
    page.fill("Token", hex_key)
    page.sees("Subject: hex-reader")
    assert hex_key not in "".join(page.requested()), "the key is in a URL"
    page.fill("Token", mint(cluster))
    page.sees("Subject: alice")
    page.fill("Token", f"{entry['certificate']}Authorization: Bearer {mint(cluster, subject='logged')}\n")
    page.sees("Subject: logged")

    reader = desk.page("debugger", token=mint(cluster))
    reader.fill("Token", entry["certificate"])
    reader.sees("Sign in with the admin scope")
    cluster.members[0].command("trust", "remove", "badge-reader")


@flow("the debugger requires a project, and says when the API rejects a token that passes")
def explain_project(desk, cluster):
    page = desk.admin("debugger")
    page.fill("Token", mint(cluster, audience=["billing"]))
    page.sees("Accepted")
    assert "own API" in page.run("document.querySelector('main .notice').innerText"), page.text()
    assert '"project"' not in page.sent()
    page.fill("Required project", "shop")
    page.key("Tab")
    page.until("the project is checked", "document.querySelector('.checks .failed')?.innerText.startsWith('Project')")
    page.sees("Rejected: required project missing")


@flow("the pages of a certificate and a CA show subject, issuer and serial number, and lead to the history")
def identity(desk, cluster):
    first = cluster.members[0]
    entry = trust(cluster, "fay")
    authority = samples.certificate(cluster, "harbor", is_ca=True)
    first.post("/1.0/authorities", {"name": "harbor", "certificate": authority})
    page = desk.admin()
    for path, name in (("certificates?about=fay", "fay"), ("authorities", "harbor")):
        desk.go(page, path)
        page.press(name)
        page.sees("Serial number")
        facts = page.run("Object.fromEntries([...document.querySelectorAll('.facts dt')].map(term => "
                         "[term.innerText, term.nextSibling.innerText]))")
        serial = samples.openssl("x509", "-in", cluster.folder / f"{name}.crt", "-noout", "-serial").partition("=")[2]
        assert (facts["Subject"], facts["Issuer"]) == (f"CN={name}", f"CN={name}"), facts
        assert int(facts["Serial number"], 16) == int(serial, 16), facts
        page.press("History")
        page.sees("Verify integrity")
        [row] = changes(page)
        assert "added" in row and name in row, row

    desk.go(page, f"certificates/{entry['fingerprint']}")
    page.open_dialog("Edit")
    page.submit("Save", {"Replacement certificate": samples.certificate(cluster, "fay-next")})
    [entry] = certificates_named(cluster, "fay")
    desk.go(page, f"certificates/{entry['fingerprint']}")
    page.press("History")
    page.sees("Verify integrity")
    rows = changes(page)
    assert len(rows) == 2 and "added certificate fay" in rows[1], rows
    assert re.search(rf"replaced certificate fay .* with {entry['fingerprint'][:12]}", rows[0]), rows
    first.command("trust", "remove", entry["fingerprint"])
    first.command("authority", "remove", "harbor")


@flow("the list of enrollment tokens shows which one creates an administrator")
def enrollment_access(desk, cluster):
    first = cluster.members[0]
    first.command("trust", "add", "invited-admin", "--admin")
    first.command("trust", "add", "invited-guest", "--restricted")
    page = desk.admin("certificates?about=invited-")
    rows = page.run("[...document.querySelectorAll('tbody tr')].map(row => row.innerText.split(/\\s+/).slice(0, 2))")
    assert sorted(rows) == [["invited-admin", "Administrator"], ["invited-guest", "Restricted"]], rows
    for name, _ in rows:
        first.command("trust", "revoke-token", name)


@flow("the audit log names certificates and CAs, shows a CRL import once, and filters by them")
def audit_names(desk, cluster):
    first = cluster.members[0]
    entry = trust(cluster, "gus", restricted=False)
    first.command("trust", "edit", "gus", "--restricted")
    authority = samples.certificate(cluster, "wharf", is_ca=True)
    first.post("/1.0/authorities", {"name": "wharf", "restricted": True, "certificate": authority})
    crl = cluster.folder / "wharf.crl"
    crl.write_text(samples.empty_crl(cluster, "wharf"))
    first.command("authority", "import-crl", "wharf", str(crl))

    page = desk.admin("audit")
    rows = [row for row in changes(page) if "gus" in row or "wharf" in row]
    expected = [
        r"imported a CRL of wharf \(\w{12}\)$", "added trusted CA wharf$",
        rf"changed certificate gus \({entry['fingerprint'][:12]}\) \(restricted\)$",
        "added certificate gus with administrator access$"]
    assert len(rows) == len(expected) and all(map(re.search, expected, rows)), rows

    first.command("trust", "remove", "gus")
    first.command("authority", "remove", "wharf")
    key = first.post("/1.0/keys", {"algorithm": "ES512"})
    first.ask("DELETE", f"/1.0/keys/{key['id']}?force=true")
    for option, newest in (
            ("Certificates edited or removed", "removed certificate gus"), ("Trusted CAs", "removed trusted CA wharf"),
            ("CRLs", "a CRL"), ("Signing keys", "deleted signing key")):
        kinds = page.run(f"[...document.querySelectorAll('option')].find(one => one.text == '{option}').value")
        desk.go(page, f"audit?kind={kinds}")
        assert newest in "".join(changes(page)[:1]), (option, changes(page))
