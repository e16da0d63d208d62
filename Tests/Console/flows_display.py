"""How pages look, and who can use them."""

import json
import pathlib
import re

import looks
import samples
from desk import token_id
from flow import PAGES, flow
from provider import identity_provider
from samples import mint

MARKUP = "<img src=x onerror=alert(1)>"


@flow("names are shown as text, never as markup")
def markup(desk, cluster):
    first = cluster.members[0]
    mint(cluster, subject=MARKUP, name=MARKUP)
    first.post("/1.0/clients", {"name": MARKUP, "scopes": ["read"], "audiences": ["@cluster"]})
    first.post("/1.0/certificates", {"name": MARKUP, "type": "client", "certificate": samples.certificate(cluster, "markup")})
    first.post("/1.0/revocations", {"subject": f"{MARKUP} who left", "reason": MARKUP})
    page = desk.admin()
    for path in ["", "tokens", "certificates", "clients", "revocations", "audit", f"subjects/{MARKUP}"]:
        desk.go(page, path)
        page.until(f"{path or 'the overview'} shows it as text", f"document.querySelector('main').innerText.includes({json.dumps(MARKUP)})")
        assert page.run("document.querySelectorAll('img').length") == 0


@flow("the overview says that more credentials expire than it shows, and can show them")
def more_expiries(desk, cluster):
    tokens = [mint(cluster, name=f"brief-{number}", expires_in=300 + number) for number in range(7)]
    page = desk.admin()
    panel = "[...document.querySelectorAll('.stack .panel')].find(one => one.innerText.startsWith('Expiring')).innerText"
    page.until("the rest is counted", f"/[0-9]+ more/.test({panel}) && !{panel}.includes('brief-6')")
    page.press("Show more")
    page.until("the rest is shown", f"{panel}.includes('brief-6')")
    for token in tokens:
        cluster.members[0].ask("DELETE", f"/1.0/tokens/{token_id(token)}")


@flow("tokens and clients are listed newest first, and tokens are filtered by status and scope")
def order_and_filters(desk, cluster):
    first = cluster.members[0]
    for name, scope in [("sorted-a", "x"), ("sorted-b", "y"), ("sorted-c", "x")]:
        token = mint(cluster, name=name, scopes=[scope])
        first.post("/1.0/clients", {"name": name, "scopes": [scope], "audiences": ["api.example"]})
    first.post("/1.0/revocations", {"token": token})
    page = desk.admin()

    def names(path):
        desk.go(page, f"{path}about=sorted-")
        return page.run("[...document.querySelectorAll('tbody th')].map(cell => cell.innerText)")

    for route, key in [("tokens", "id"), ("clients", "client_id")]:
        newest = [item for item in reversed(first.get(f"/1.0/{route}")) if item["name"].startswith("sorted-")]
        assert names(f"{route}?") == [item["name"] for item in newest], route
        assert names(f"{route}?after={newest[0][key]}&") == [item["name"] for item in newest[1:]], route
    assert names("tokens?status=revoked&") == ["sorted-c"]
    assert names("tokens?status=active&scope=x&") == ["sorted-a"]
    assert names("tokens?status=expired&") == []


@flow("a revoked token is shown with its name and subject")
def revoked_name(desk, cluster):
    page = desk.admin()
    cluster.members[0].post("/1.0/revocations", {"token": mint(cluster, subject="judy", name="judy-tablet")})
    for path in ["revocations", "audit", ""]:
        desk.go(page, path)
        page.sees("judy-tablet of judy")


@flow("the secret of auth create-token is not shown as an imported key")
def own_secret(desk, cluster):
    first = cluster.members[0]
    first.command("auth", "create-token", "--perm", "read")
    [secret] = [key for key in first.get("/1.0/keys") if key.get("origin") == "cluster"]
    page = desk.admin(f"keys/{secret['id']}")
    page.sees("Signs and verifies")
    assert "Imported" not in page.text()
    first.ask("DELETE", f"/1.0/keys/{secret['id']}?force=true")


@flow("a read-only user can open every page and sees no buttons that make changes", long=True)
def reader(desk, cluster):
    page = desk.page(token=mint(cluster, subject="bob", scopes=["read"], name="bob's browser"))
    for path in [*PAGES, "subjects/bob"]:
        desk.go(page, path)
        buttons = page.run("[...document.querySelectorAll('main button')].map(button => button.innerText)")
        assert set(buttons) <= {"Search", "Copy", "Show more"}, f"{path}: {buttons}"


@flow("the addresses of version 0.2 lead to the pages that replaced them", long=True)
def old_addresses(desk, cluster):
    token = mint(cluster, name="bookmarked")
    page = desk.admin()
    for path, heading in [("explain", "Token debugger"), ("trusted", "Tokens"), ("revoked", "Revocations"), ("changes", "Audit log"), ("load", "Metrics"),
                          (f"trusted/token/{token_id(token)}", "bookmarked"), ("keys/%", "Key not found")]:
        desk.go(page, path)
        assert page.run("document.querySelector('h1').innerText") == heading, path


@flow("every chart has a labeled time axis, and a value axis with a unit", long=True)
def charts(desk, cluster):
    page = desk.admin("metrics")
    page.sees("Token verifications")
    for path in ("metrics", "metrics?of=day"):
        desk.go(page, path)
        # The daily view is empty until the member has a full minute of data.
        page.sees("Token verifications", seconds=150)
        axes = page.run("""[...document.querySelectorAll('figure.chart')].map(chart =>
            ['.axis-title.y', '.y-axis span', '.x-axis span'].map(part => [...chart.querySelectorAll(part)].map(label => label.innerText)))""")
        assert len(axes) == 6, axes
        for [unit], values, times in axes:
            assert re.search("second|[KMGT]iB", unit, re.I) and len(values) >= 3 and values[0] == "0", (unit, values)
            assert len(times) >= 3 and all(re.fullmatch(r"\d\d:\d\d", time) for time in times), times


@flow("every kind of audit log entry has a description")
def audit_kinds(desk, cluster):
    sources = pathlib.Path(__file__).parents[2] / "Sources"
    kinds = {kind for file in (sources / "TrustStore").rglob("*.swift") for kind in re.findall(r'static let kind\b[^\n"]*"(\w+)"', file.read_text())}
    described = set(re.findall(r'^    "(\w+)": ', (sources / "Console/Web/change-sentences.js").read_text(), re.M)) | {"revoke"}
    assert len(kinds) > 50 and not kinds - described, kinds - described


@flow("every page is readable and usable from 320 to 1920 px, in both themes and with 200% text", long=True)
def layout(desk, cluster):
    first = cluster.members[0]
    # These values have no place to break a line.
    token = mint(cluster, subject="s" * 60, name="n" * 60)
    revocation = first.post("/1.0/revocations", {"token": mint(cluster), "reason": "r" * 60})
    client = first.post("/1.0/clients", {"name": "c" * 60, "scopes": ["read"], "audiences": ["@cluster"]})
    first.post("/1.0/certificates", {"name": "w" * 60, "type": "client", "certificate": samples.certificate(cluster, "wide")})
    first.post("/1.0/authorities", {"name": "a" * 60, "certificate": samples.certificate(cluster, "wide-ca", is_ca=True)})
    details = [
        f"tokens/{token_id(token)}", f"certificates/{samples.certificates_named(cluster, 'w' * 60)[0]['fingerprint']}", f"clients/{client['client_id']}",
        f"authorities/{first.get('/1.0/authorities?recursion=1')[0]['fingerprint']}", f"keys/{first.get('/1.0/keys')[0]['id']}", "issuers/corp",
        f"revocations/{revocation['id']}", "members/m2", f"subjects/{'s' * 60}"]
    with identity_provider(desk, cluster, seconds=600):
        page = desk.admin()
        for path in [*PAGES, *details]:
            desk.go(page, path)
            if path == "debugger":
                page.fill("Token", token)
                page.sees("Accepted")
            for width, dark in ((320, False), (390, True), (768, False), (1024, False), (1920, True), (1280, False)):
                page.look(width, dark=dark)
                looks.check(page, f"{path or 'overview'} at {width} px{', dark' if dark else ''}")
            page.send("Page.setFontSizes", fontSizes={"standard": 32, "fixed": 26})
            looks.check(page, f"{path or 'overview'} with 200% text")
            page.send("Page.setFontSizes", fontSizes={"standard": 16, "fixed": 13})
        page.look(390)
        page.press("Menu")
        page.press("Tokens")
        page.open_dialog("Create token")
        looks.check(page, "a dialog at 390 px")


@flow("the button that signs out is in sight on a laptop, also with a wide font")
def sign_out_in_sight(desk, cluster):
    page = desk.admin()
    page.run("document.documentElement.style.setProperty('--sans', 'DejaVu Sans')")
    for height in (800, 650):
        page.look(1280, height)
        bottom = page.run("document.querySelector('#account button:last-child').getBoundingClientRect().bottom")
        assert bottom <= height, f"the button ends at {bottom} of {height} px"


@flow("the theme button follows the system's theme", long=True)
def theme(desk, cluster):
    page = desk.admin()
    for dark, label in ((False, "Dark theme"), (True, "Light theme")):
        page.look(1280, dark=dark)
        page.until(f"the button says {label}", f"document.querySelector('#account button')?.innerText == '{label}'")


@flow("a dialog can be opened and closed with the keyboard", long=True)
def keyboard(desk, cluster):
    page = desk.admin("tokens")
    page.until("the heading has the focus", "document.activeElement.tagName == 'H1'")
    for _ in range(40):
        page.key("Tab")
        if page.run("document.activeElement.innerText") == "Create token":
            break
    assert page.run("getComputedStyle(document.activeElement).outlineStyle") == "solid", "the focus is not visible"
    page.key("Enter")
    page.until("a dialog has the focus", "document.activeElement.closest('dialog[open]') != null")
    page.key("Escape")
    page.until("the focus returns to the button", "!document.querySelector('dialog').open && document.activeElement.innerText == 'Create token'")
