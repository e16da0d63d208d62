"""What a search reads, what it claims, and what it puts in a URL."""

import json
import secrets
import uuid

from desk import token_id
from flow import flow
from flows_roles import team
from samples import api_key, certificate, certificates_named, import_keys, mint


def search(page, label, text):
    page.fill(label, text)
    page.key("Enter")


@flow("a secret in any search box finds its token, and reaches no URL")
def pasted_secrets(desk, cluster):
    key = api_key(cluster, "pasted/key")
    jwt = mint(cluster, subject="pasted/jwt", name="pasted")
    imported = "an-ordinary-name"
    import_keys(cluster, {imported: "pasted/imported"})
    imported_id = cluster.members[0].get("/1.0/tokens?subject=pasted/imported")[0]["id"]
    page = desk.admin("settings")
    for path, label, text, found in [
        ("tokens", "Search tokens", key["token"], key["id"]), ("tokens", "Grants scope", jwt, token_id(jwt)),
        ("audit", "Subject", imported, imported_id), ("revocations", "Search", f"Bearer {imported}", imported_id),
        ("certificates", "Search", f'key="{key["token"]}"', key["id"]), ("tokens", "Search tokens", key["id"], key["id"]),
    ]:
        desk.go(page, path)
        search(page, label, text)
        page.sees("Exact matches.")
        assert page.run("[...document.querySelectorAll('tbody th a')].map(link => link.hash)") == [f"#/tokens/{found}"], (path, label)
    unknown = {secrets.token_hex(16): "Is this text a secret?", "crd_" + "x" * 49: "This text is a secret"}
    for text, title in unknown.items():
        search(page, "Search tokens", text)
        page.sees(title)
        page.key("Enter")
    urls = json.dumps([page.requested(), page.send("Page.getNavigationHistory")])
    assert not [text for text in (key["token"], jwt, imported, *unknown) if text in urls]


@flow("a token search stops at an exact match, admits a partial scan, and does not repeat it after a change")
def token_search(desk, cluster):
    import_keys(cluster, {f"bulk-{number}": f"bulk/{number:04}" for number in range(1_200)})
    newest_first = cluster.members[0].get("/1.0/tokens?order=newest&name=imported&limit=1200")
    oldest = [key["subject"] for key in newest_first if key["subject"].startswith("bulk/")][-1]
    page = desk.admin(f"tokens?about={oldest}")

    def scans():
        return [url for url in page.requested() if "/1.0/tokens?" in url and "subject=" not in url and "name_or_id=" not in url]

    assert not scans(), scans()
    page.sees("Search for partial matches")
    search(page, "Search tokens", oldest.upper())
    page.sees("No tokens were found so far.")
    page.press("Search further")
    page.sees(oldest)
    before = scans()
    api_key(cluster, "bulk/late")
    page.sees("Show updates")
    assert scans() == before


@flow("the audit log says that nothing matches only after it has searched everything")
def audit_search(desk, cluster):
    api_key(cluster, "ancient/1")
    page = desk.admin("settings")
    # A long log takes too long to write, so the first responses are replaced with what a member sends for one.
    page.run("""(realFetch => {
        let emptyPages = 10;
        window.fetch = async (url, options) => url.pathname.endsWith('/audit') && emptyPages-- > 0
            ? Response.json({ entries: [], next_before: 1_000_000 + emptyPages }) : realFetch(url, options);
    })(fetch)""")
    desk.go(page, "audit?subject=ancient/1")
    assert "No entries were found so far." in page.text()
    page.press("Search further")
    page.sees("created API key production for ancient/1")
    desk.go(page, "audit?subject=ancient/2")
    page.sees("No entries match your search.")


@flow("a filter keeps an exact search exact and live, and partial matches are labeled")
def filtered_search(desk, cluster):
    key = api_key(cluster, "near/396")
    api_key(cluster, "near/3966")
    page = desk.admin("tokens?about=near/396&status=active")
    cluster.members[0].post("/1.0/revocations", {"token_id": key["id"]})
    page.sees("No tokens match your search.")
    assert "near/3966" not in page.text()
    page.press("Search for partial matches")
    page.sees("Partial matches.")
    page.sees("near/3966")


@flow("a quoted, labeled or wrapped imported key reaches no URL, even for a role that cannot look it up")
def decorated_secrets(desk, cluster):
    keys = ["live-9f3a1c7e-5b2d8e40-a6c3f19b-7d0e4a52", "Zk3Qm9Xp2Lw7Rt5B"]
    import_keys(cluster, dict.fromkeys(keys, "decorated/1"))
    texts = [text for key in keys for text in (f'"{key}"', f"X-API-Key: {key}", f"{key[:10]}\n{key[10:]}")]
    page = desk.admin("roles")
    for text in texts:
        desk.go(page, "roles")
        search(page, "Search", text)
        page.sees("decorated/1")
    auditor = desk.page("audit?subject=none", token=team(cluster, "screened", allow=["audit"]))
    for text in texts:
        search(auditor, "Subject", text)
        auditor.sees("Is this text a secret?")
        auditor.press("Cancel")
    urls = json.dumps([[tab.requested(), tab.send("Page.getNavigationHistory")] for tab in (page, auditor)])
    assert not [key for key in keys if key[:10] in urls]


@flow("subjects and stored fingerprints are not taken for secrets, but a client secret is", long=True)
def identifiers(desk, cluster):
    first = cluster.members[0]
    page = desk.admin("tokens?about=none")
    for subject in (f"customer/{uuid.uuid4()}", "customer/cus_NffrFeUfNV2Hib", str(uuid.uuid4())):
        api_key(cluster, subject)
        search(page, "Search tokens", subject)
        page.sees(subject)
    page.press(subject)
    page.sees("History")
    page.open_dialog("Revoke access")
    assert subject in page.run("document.querySelector('.equivalent').innerText")
    page.press("Cancel")
    first.post("/1.0/certificates", {"name": "printed", "type": "client", "certificate": certificate(cluster, "printed")})
    fingerprint = certificates_named(cluster, "printed")[0]["fingerprint"]
    desk.go(page, "certificates?about=none")
    search(page, "Search", fingerprint)
    page.sees("printed")
    search(page, "Search", first.post("/1.0/clients", {"name": "printed", "scopes": ["a"], "audiences": ["api.example"]})["client_secret"])
    page.sees("This text is a secret")
    first.ask("DELETE", f"/1.0/certificates/{fingerprint}")


@flow("a search for a replaced secret says whether it still works")
def replaced_secret(desk, cluster):
    key = api_key(cluster, "replaced/1")
    page = desk.admin("roles")
    for overlap, text in ((600, "It works until the overlap ends."), (0, "replaced this secret, and it is rejected.")):
        cluster.members[0].post(f"/1.0/tokens/{key['id']}/rotate", {"overlap_seconds": overlap})
        search(page, "Search", key["token"])
        page.sees(text)
        page.press("Search for its key")
        page.sees("replaced/1")


@flow("a revoked unnamed JWT finds its revocation, and the audit log has no dead link and survives a mistyped date", long=True, may_fail=True)
def unnamed_token(desk, cluster):
    jwt = mint(cluster, subject="unnamed/1")
    cluster.members[0].post("/1.0/revocations", {"token": jwt, "reason": "pasted in a chat"})
    page = desk.admin("revocations?about=none")
    search(page, "Search", jwt)
    page.sees("pasted in a chat")
    desk.go(page, "audit?kind=revoke_token")
    page.sees("pasted in a chat")
    assert f"#/tokens/{token_id(jwt)}" not in page.run("[...document.links].map(link => link.hash)")

    search(page, "Since", "yesterdy")
    page.sees("must be a timestamp")
    search(page, "Since", "1h")
    page.sees("pasted in a chat")
