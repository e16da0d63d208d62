"""What a search reads, what it claims, and what it puts in a URL."""

import json
import secrets

from desk import token_id
from flow import flow
from samples import api_key, import_keys, mint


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
