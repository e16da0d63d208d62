"""A credential grants only the access that the user has selected for it."""

import base64
import json
import os
import secrets

import samples
from flow import flow
from flows_credentials import run_in_shell
from samples import certificates_named, verify

CHOICES = (("Restricted", True), ("Cluster administrator", False))


def picture(page, name):
    if folder := os.environ.get("CREDENCE_PICTURES"):
        page.picture(f"{folder}/access-{name}.png", False)


def shown_command(page):
    return page.run("document.querySelector('.equivalent code').textContent")


def authorities_named(cluster, name):
    return [entry for entry in cluster.members[0].get("/1.0/authorities?recursion=1") if entry["name"] == name]


def enrollments_named(cluster, name):
    running = cluster.members[0].get("/1.0/operations?recursion=1").get("running", [])
    return [operation["metadata"]["request"] for operation in running if f'"{name}"' in json.dumps(operation)]


def check_choice(desk, cluster, page, *, path, opener, button, fields, stored, removal):
    """Submits a dialog without a choice, and then with each choice. `fields` returns the other values for a name."""
    for choice, is_restricted in CHOICES:
        name = f"chosen-{secrets.token_hex(4)}"
        desk.go(page, path)
        page.open_dialog(opener)
        for label, value in {"Name": name, **fields(name)}.items():
            page.fill(label, value)
        page.press(button)
        assert page.run("document.activeElement.matches('#field-access:invalid')"), f"{opener} needs no choice"
        assert name not in page.sent(), f"{opener} sent a request without a choice"

        page.choose("Access", "Restricted")
        page.fill("Projects", "shop")
        page.choose("Access", choice)
        options = {"--restricted", "--project", "--admin"}.intersection(shown_command(page).split())
        assert options == ({"--restricted", "--project"} if is_restricted else {"--admin"}), shown_command(page)
        picture(page, f"{opener}-{choice}")
        page.submit(button)
        page.key("Escape")
        [entry] = stored(cluster, name)
        assert (entry["restricted"], entry["projects"]) == (is_restricted, ["shop"] if is_restricted else []), entry
        cluster.members[0].command(*removal, name)


@flow("a new certificate, enrollment token or CA needs a choice, and is an administrator only if that is chosen")
def explicit_choice(desk, cluster):
    page = desk.admin()
    check_choice(
        desk, cluster, page, path="certificates", opener="Add certificate", button="Add certificate",
        fields=lambda name: {"Certificate": samples.certificate(cluster, name)},
        stored=certificates_named, removal=("trust", "remove"))
    check_choice(
        desk, cluster, page, path="certificates", opener="Issue from CSR", button="Issue certificate",
        fields=lambda name: {"Certificate signing request": samples.signing_request(cluster, name)},
        stored=certificates_named, removal=("trust", "remove"))
    check_choice(
        desk, cluster, page, path="certificates", opener="Create enrollment token", button="Create token",
        fields=lambda _: {}, stored=enrollments_named, removal=("trust", "revoke-token"))
    check_choice(
        desk, cluster, page, path="authorities", opener="Add CA", button="Add CA",
        fields=lambda name: {"CA certificate": samples.certificate(cluster, name, is_ca=True)},
        stored=authorities_named, removal=("authority", "remove"))


@flow("a metrics certificate needs no choice, and ignores an earlier one")
def metrics_certificate(desk, cluster):
    page = desk.admin("certificates")
    page.open_dialog("Add certificate")
    page.choose("Access", "Cluster administrator")
    page.choose("Type", "Metrics only")
    page.submit("Add certificate", {"Certificate": samples.certificate(cluster, "gauge"), "Projects": "shop"})
    [entry] = certificates_named(cluster, "gauge")
    assert (entry["type"], entry["restricted"], entry["projects"]) == ("metrics", True, ["shop"]), entry
    cluster.members[0].command("trust", "remove", "gauge")


@flow("an edit changes the access only if that is chosen, and an administrator's renewal command works")
def edited_access(desk, cluster):
    first = cluster.members[0]
    request = samples.signing_request(cluster, "clerk")
    issued = first.post("/1.0/certificates/issue", {"name": "clerk", "certificate_request": request})
    page = desk.admin(f"certificates/{issued['fingerprint']}")
    page.open_dialog("Edit")
    page.submit("Save", {"Description": "front desk"})
    assert certificates_named(cluster, "clerk")[0]["restricted"]

    page.open_dialog("Edit")
    page.fill("Projects", "shop")
    page.choose("Access", "Cluster administrator")
    assert shown_command(page) == f"credence trust edit --admin {issued['fingerprint']}", shown_command(page)
    picture(page, "edit-access")
    page.submit("Save")
    entry = first.get(f"/1.0/certificates/{issued['fingerprint']}")
    assert (entry["restricted"], entry["projects"]) == (False, []), entry

    desk.go(page, "settings")
    module = "document.querySelector('script').src.replace('main.js', 'actions-certificates.js')"
    renewal = page.run(f"import({module}).then(actions => actions.renewalCommand({json.dumps(entry)}))")
    directory = cluster.folder / "clerk-renewal"
    directory.mkdir()
    run_in_shell(cluster, renewal, directory)
    entries = certificates_named(cluster, "clerk")
    assert [entry["restricted"] for entry in entries] == [False, False], entries
    for entry in entries:
        first.command("trust", "remove", entry["fingerprint"])


@flow("an imported secret administers the cluster only if that is chosen, and the list shows it")
def imported_secret(desk, cluster):
    first = cluster.members[0]
    secret = base64.urlsafe_b64encode(secrets.token_bytes(32)).decode().rstrip("=")
    jwk = json.dumps({"kty": "oct", "alg": "HS256", "k": secret})
    page = desk.admin("keys")
    for choice, administers in (("Default", False), ("Cluster administrator", True), ("Only verify", False)):
        page.open_dialog("Import key")
        page.choose("Format", "JSON Web Key")
        page.choose("Access of a secret", choice)
        picture(page, f"import-{choice}")
        page.submit("Import key", {"Private key": jwk})
        [key] = [key for key in first.get("/1.0/keys") if key.get("origin") == "jwk"]
        assert key["admin"] is administers, key
        use = "Verifies, and administers the cluster" if administers else "Verifies only"
        row = f"document.querySelector('tbody a[href$=\"{key['id']}\"]').closest('tr')"
        page.until(f"the row says {use!r}", f"{row}.innerText.includes('{use}')")
        picture(page, f"keys-{choice}")
    first.ask("DELETE", f"/1.0/keys/{key['id']}?force=true")


@flow("the dialogs of tokens and clients show that an audience is required, and accept @cluster", may_fail=True)
def required_audience(desk, cluster):
    page = desk.admin()
    for path, button, fields in (
        ("clients", "Create client", {"Name": "auditor", "Scopes": "read"}),
        ("tokens", "Create token", {"Name": "auditor", "Subject": "auditor", "Scopes": "read"}),
    ):
        desk.go(page, path)
        page.open_dialog(button)
        for label, value in fields.items():
            page.fill(label, value)
        page.press(button)
        error = "document.querySelector('dialog .error').innerText"
        page.until("the error names the remedy", f"{error}.includes('@cluster')")
        picture(page, button)
        page.submit(button, {"Audience": "@cluster"})
        secret = page.run("document.querySelector('.secret').innerText")
        page.press("Done")
    assert verify(cluster, secret)["valid"]
    desk.page(token=secret).sees("Read-only access")


@flow("the debugger describes the token of a restricted certificate")
def restricted_token(desk, cluster):
    first = cluster.members[0]
    base = cluster.folder / "porter"
    first.command("trust", "issue", "--name", "porter", "--project", "shop", "--out", str(base))
    files = ("--cert", f"{base}.crt", "--key", f"{base}.key")
    token = first.command("token", "sign", *files, "--audience", "api.example").strip()
    page = desk.admin("debugger")
    page.fill("Token", token)
    page.sees("Its audience is api.example")
    page.sees("requires one of the certificate's projects")
    picture(page, "debugger-restricted")
    desk.go(page, "settings")
    first.command("trust", "remove", "porter")
