"""Lists that change while the user works with them, and the page of a subject."""

import time

from flow import IN_EFFECT, flow
from flows_credentials import press_in_row
from samples import api_key, certificate, certificates_named, import_keys, mint, verify

ROWS = "[...document.querySelectorAll('tbody tr')]"
PLACES = f"{ROWS}.map(row => [row.querySelector('a').hash, row.offsetTop])"
FOCUSED_ROW = "(document.activeElement.closest('tr')?.innerText ?? '')"


def assert_unmoved(page, places):
    now = page.run(PLACES)
    assert now == places, f"the rows were at {places[:5]}, and are at {now[:5]}"


@flow("new keys move neither the rows nor the focus, and the chosen key is the one that is revoked")
def steady_tokens(desk, cluster):
    chosen = api_key(cluster, "steady/chosen")
    page = desk.admin("tokens")
    places = page.run(PLACES)
    # Keys of the same second are ordered by their random IDs.
    time.sleep(1)
    # More than a page, so that the chosen key is no longer in the member's response.
    import_keys(cluster, {f"late-{number}": "steady/late" for number in range(300)})
    page.sees("Show updates")
    page.until("the displaced row has no status", f"{ROWS}.some(row => /steady.chosen.*Unknown/s.test(row.innerText))")
    assert_unmoved(page, places)
    page.run(f"{ROWS}.find(row => row.innerText.includes('steady/chosen')).querySelector('button').focus()")
    page.key("Enter")
    page.sees("Revoke the API key production of steady/chosen?")
    assert chosen["id"] in page.run("document.querySelector('dialog .facts').innerText")
    page.submit("Revoke")
    page.until("the row is updated", f"{ROWS}.some(row => /steady.chosen.*Revoked/s.test(row.innerText))")
    assert page.run("document.activeElement.innerText") == "Done", "the result does not have the focus"
    page.key("Enter")
    page.until("the focus returns to the row", f"{FOCUSED_ROW}.includes('steady/chosen')")
    assert_unmoved(page, places)
    assert not verify(cluster, chosen["token"])["valid"]
    page.press("Show updates")
    page.sees("steady/late")


@flow("a short list is live, but keeps a removed row while the pointer is on the list")
def steady_roles(desk, cluster):
    first = cluster.members[0]
    page = desk.admin("roles")
    page.send("Input.dispatchMouseEvent", type="mouseMoved", x=0, y=0)
    for name in ("a-removed", "a-stays"):
        first.post("/1.0/roles", {"name": name, "allow": ["audit"]})
    page.sees("a-stays")
    places = page.run(PLACES)
    box = page.run(f"{ROWS}[1].getBoundingClientRect().toJSON()")
    page.send("Input.dispatchMouseEvent", type="mouseMoved", x=box["x"] + 5, y=box["y"] + 5)
    first.ask("DELETE", "/1.0/roles/a-removed")
    page.until("the row is marked", "document.querySelector('tr[inert]')?.textContent.includes('a-removed')")
    assert_unmoved(page, places)


@flow("the token list counts console sign-ins, keeps values whole, and starts high on a phone")
def token_list(desk, cluster):
    mint(cluster, name="console", subject="not-a-session")
    api_key(cluster, "customer/eu-120", name="n" * 60)
    page = desk.admin("tokens?scope=read")
    named_console = f"{ROWS}.filter(row => row.cells[0].innerText == 'console').length"
    assert page.run(named_console) == 1
    page.press(page.run("document.querySelector('.list-note a').innerText"))
    page.until("the sign-ins are shown", f"{named_console} > 1")
    desk.go(page, "tokens?about=customer/eu-120")
    assert page.run("document.querySelector('[data-label=Subject] div').offsetHeight") < 30, "the subject has two lines"
    page.look(390, 844)
    assert page.run(f"{ROWS}[0].getBoundingClientRect().top") < 844 / 2
    page.press("Show filters")
    page.sees("Grants scope")


@flow("the page of a subject shows only its keys and history, and suspends and revokes it")
def subject_page(desk, cluster):
    subject = "tenant/7?a#b"
    first, second = (api_key(cluster, subject, name=name) for name in ("first", "second"))
    neighbor = api_key(cluster, f"{subject}0", name="neighbor")
    cluster.members[0].post(f"/1.0/tokens/{first['id']}/rotate", {"overlap_seconds": 600})
    page = desk.admin("audit?kind=rotate_api_key")
    earlier = len(page.requested())
    page.press(subject)
    page.sees("Suspend subject")
    page.sees(f"rotated API key first of {subject}")
    assert "neighbor" not in page.text()
    lists = [url for url in page.requested()[earlier:] if any(route in url for route in ("/tokens?", "/audit?", "/expiries", "/revocations"))]
    assert lists and all("subject=" in url for url in lists), lists
    press_in_row(page, "second", "Revoke")
    page.submit("Revoke")
    page.sees(IN_EFFECT)
    page.press("Done")
    page.sees(f"revoked token second of {subject}")
    for button, reason in (("Suspend", "subject_suspended"), ("Resume", None)):
        page.open_dialog(f"{button} subject")
        page.submit(button)
        # If the cluster trusts a CA, the dialog stays open with a warning about it.
        page.key("Escape")
        assert verify(cluster, first["token"]).get("reason") == reason
    page.open_dialog("Revoke access")
    page.press("Next")
    page.sees("Stops working")
    assert page.run("document.activeElement.innerText") == "Cancel"
    page.submit("Revoke access")
    assert [verify(cluster, key["token"])["valid"] for key in (first, second, neighbor)] == [False, False, True]


@flow("the page of a subject lists its certificates and clients, and holds its rows", long=True)
def subject_credentials(desk, cluster):
    first = cluster.members[0]
    api_key(cluster, "mixed/1")
    first.post("/1.0/certificates", {"name": "mixed/1", "type": "client", "certificate": certificate(cluster, "mixed")})
    client = first.post("/1.0/clients", {"name": "mixed/1", "scopes": ["a"], "audiences": ["api.example"]})
    first.post("/1.0/subjects/suspend", {"subject": "mixed/1"})
    fingerprint = certificates_named(cluster, "mixed/1")[0]["fingerprint"]
    for token in (mint(cluster), cluster.admin_token):
        page = desk.page("subjects/mixed%2F1", token=token)
        links = page.run("[...document.links].map(link => link.hash)")
        assert f"#/certificates/{fingerprint}" in links and f"#/clients/{client['client_id']}" in links, links
        page.sees("A suspension does not cover certificates or OAuth clients")
    page.send("Input.dispatchMouseEvent", type="mouseMoved", x=0, y=0)
    first.post("/1.0/subjects/resume", {"subject": "mixed/1"})
    api_key(cluster, "mixed/1", name="latecomer")
    first.ask("DELETE", f"/1.0/certificates/{fingerprint}")
    page.until("the removed certificate is marked", "Boolean(document.querySelector('tr[inert] [data-status]'))")
    assert "latecomer" not in page.text()
    page.press("Show updates")
    page.sees("latecomer")
