"""Signing in and out."""

import tempfile
import time

import looks
from browser import Browser
from desk import SIGN_IN_PAGE, Desk
from flow import flow
from members import until
from provider import identity_provider
from samples import mint, verify


@flow("the sign-in page is usable at every window size")
def sign_in_layout(desk, cluster):
    page = desk.page()
    page.until("the form is shown", "Boolean(document.querySelector('input[type=password]'))")
    for width in (1280, 1920, 1024, 768, 390, 320):
        for dark in (False, True):
            page.look(width, dark=dark)
            looks.check(page, f"the sign-in page at {width} px")


@flow("a user signs in with a token, reloads, opens a second tab, and signs out of both", may_fail=True)
def sign_in(desk, cluster):
    context = desk.browser.context()
    page = desk.page(token=cluster.admin_token, context=context)
    page.send("Page.reload")
    page.sees("Recent changes")
    second = desk.page("members", context=context)
    second.sees("voters are online")
    second.press("Sign out")
    second.sees(SIGN_IN_PAGE)
    page.sees(SIGN_IN_PAGE)


@flow("a failed sign-in says why", may_fail=True)
def failed_sign_in(desk, cluster):
    expired, revoked = mint(cluster, expires_in=1), mint(cluster)
    cluster.members[0].post("/1.0/revocations", {"token": revoked})
    until("the token expires", lambda: not verify(cluster, expired)["valid"])
    page = desk.page()
    for token, explanation in [
        ("not-a-token", "not a complete token"),
        (mint(cluster)[:-8] + "AAAAAAAA", "not signed by a key that this cluster trusts"),
        (expired, "This token expired on"),
        (revoked, "This token was revoked"),
        (mint(cluster, scopes=["orders:read"]), "read or admin scope"),
        ("eyJ…cut off", "not a complete token"),
        (mint(cluster, audience=["billing"]), "its audience is billing"),
        (mint(cluster, not_before=int(time.time()) + 600), "not valid until"),
    ]:
        page.fill("Token", token)
        page.press("Sign in")
        page.sees(explanation, 20)


@flow("a user signs in at an identity provider, returns to the same page, and stays signed in until signing out", may_fail=True)
def provider_sign_in(desk, cluster):
    with identity_provider(desk, cluster, seconds=15) as ask:
        page = desk.page("revocations")
        ask("/steer?state=other")
        page.press("Continue with corp")
        page.until("the forged response is rejected", "document.querySelector('.sign-in [role=alert]')?.innerText.length > 10")
        ask("/steer?state=&seconds=-60")
        page = desk.page("revocations")
        page.press("Continue with corp")
        page.sees("ID token has expired")
        ask("/steer?seconds=15")
        page = desk.page("revocations")
        page.press("Continue with corp")
        page.until("the same page", "location.hash == '#/revocations' && !location.search && document.querySelector('#account').innerText.includes('alice@example.org')")
        # The provider's first token expires soon, so the page renews it.
        ask("/steer?seconds=600")
        until("the session is renewed", lambda: ask("/counts").get("refresh_token", 0) >= 1, 30)
        until("the browser has the new cookies", lambda: sum(
            event["method"] == "Network.responseReceived" and event["params"]["response"]["url"].endswith("sign-in-answer") for event in page.events) >= 2)
        page.send("Page.reload")
        page.sees("alice@example.org")
        page.press("Sign out")
        page.sees("Continue with corp")


@flow("an administrator finds a person by their address, and suspends them", may_fail=True)
def people(desk, cluster):
    with identity_provider(desk, cluster, seconds=600):
        own = desk.page("people")
        own.press("Continue with corp")
        own.sees("Last sign-in")
        page = desk.admin("people")
        page.press("alice@example.org")
        page.sees("Issued by this person")
        page.open_dialog("Suspend")
        page.submit("Suspend")
        try:
            assert [person["suspended"] for person in cluster.members[0].get("/1.0/people")] == [True]
            own.send("Page.reload")
            own.sees("Continue with corp")
        finally:
            cluster.members[0].command("subject", "resume", "Alice@example.org")


@flow("a user signs in with the browser's client certificate", long=True)
def certificate_sign_in(desk, cluster):
    with tempfile.TemporaryDirectory() as folder:
        cluster.members[0].command("trust", "issue", "--name", "desk-1", "--admin", "--out", f"{folder}/desk-1")
        with Browser(cluster.public_key_pin(), certificate=f"{folder}/desk-1") as browser:
            page = Desk(browser, cluster).page()
            page.press("Continue with certificate desk-1")
            page.sees("Recent changes")


@flow("an expired session returns to the sign-in page", long=True, may_fail=True)
def session_expires(desk, cluster):
    # On a busy machine, a short token may expire before it is used.
    for seconds in (6, 18, 54):
        page = desk.page()
        page.sees(SIGN_IN_PAGE)
        page.fill("Token", mint(cluster, subject="eve", expires_in=seconds))
        page.press("Sign in")
        outcome = "document.querySelector('.sign-in')?.innerText.match(/Your session has expired/)?.[0] ?? document.querySelector('.sign-in [role=alert]')?.textContent"
        if page.until("the session ends", outcome, seconds + 60).startswith("Your session"):
            break
    page.sees("Your session has expired")
    looks.check(page, "the sign-in page after a session")
