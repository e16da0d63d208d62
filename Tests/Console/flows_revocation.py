"""Revoking credentials, and explaining why a token is rejected."""

import tempfile
import time

from flow import IN_EFFECT, flow
from provider import identity_provider
from samples import mint, post_as


@flow("a token is revoked, and the dialog waits until every member rejects it")
def revoke(desk, cluster):
    token = mint(cluster)
    page = desk.admin("debugger")
    page.fill("Token", token)
    page.sees("Accepted")
    page.open_dialog("Revoke token")
    page.submit("Revoke", {"Reason": "a test"})
    page.sees(IN_EFFECT)
    for member in cluster.members:
        assert member.post("/1.0/tokens/verify", {"token": token})["valid"] is False
    page.press("Done")
    page.sees("Rejected: token revoked")


@flow("an ambiguous name offers a choice, and only the chosen token is revoked")
def revoke_by_name(desk, cluster):
    tokens = [mint(cluster, subject=subject, name="twin") for subject in ("castor", "pollux")]
    page = desk.admin("revocations")
    page.open_dialog("Revoke access")
    page.fill("Subject, name, ID or token", "twin")
    page.press("Next")
    page.sees("Which one do you mean?")
    page.press("Next")
    page.sees("Stops working")
    is_castor = 'Token "twin" of castor' in page.text()
    page.submit("Revoke access")
    page.sees(IN_EFFECT)
    assert [cluster.members[2].post("/1.0/tokens/verify", {"token": token})["valid"] for token in tokens] == [not is_castor, is_castor]


@flow("an external issuer's token is revoked from the debugger", long=True)
def external_token(desk, cluster):
    with identity_provider(desk, cluster, seconds=600) as ask:
        token = ask("/tokens")["id_token"]
        page = desk.admin("debugger")
        page.fill("Token", token)
        page.open_dialog("Revoke token")
        assert token.split(".")[2] not in page.run("document.documentElement.outerHTML"), "the signature is on the page"
        page.submit("Revoke")
        page.sees(IN_EFFECT)
        assert cluster.members[2].post("/1.0/tokens/verify", {"token": token})["valid"] is False


@flow("a lost laptop's certificate and tokens are revoked together", long=True)
def lost_laptop(desk, cluster):
    with tempfile.TemporaryDirectory() as folder:
        cluster.members[0].command("trust", "issue", "--name", "laptop", "--admin", "--out", f"{folder}/laptop")
    token = mint(cluster, subject="laptop", name="laptop's own")
    page = desk.admin("certificates?about=laptop")
    page.press("laptop")
    page.open_dialog("Revoke access")
    page.press("Everything with this name")
    page.press("Next")
    page.sees("Token \"laptop's own\"")
    page.submit("Revoke access", {"Reason": "left on a train"})
    page.sees(IN_EFFECT)
    assert not any(one["own"] and one["state"] == "works" for one in cluster.members[2].get("/1.0/access?of=laptop")["items"])
    assert cluster.members[2].post("/1.0/tokens/verify", {"token": token})["valid"] is False


@flow("what a lost laptop issued is revoked on request, including tokens that are not stored")
def descendants(desk, cluster):
    own = mint(cluster, subject="ivan", scopes=["admin"])
    stored = post_as(cluster, own, "/1.0/tokens", {"subject": "spare", "scopes": ["admin"], "name": "spare key"})["token"]
    unstored = post_as(cluster, stored, "/1.0/tokens", {"subject": "hidden", "scopes": ["read"], "audience": "@cluster"})["token"]
    page = desk.admin()
    for includes_descendants in (False, True):
        page.open_dialog("Revoke access")
        page.fill("Subject, name, ID or token", "ivan")
        if includes_descendants:
            page.press("Also revoke everything it issued")
            page.fill("Time since the theft", "1h")
            page.sees("--with-descendants --since 1h")
        page.press("Next")
        page.sees('Token "spare key" of spare')
        page.submit("Revoke access")
        page.sees(IN_EFFECT)
        assert ('Token "spare key" of spare' in page.text()) is not includes_descendants
        for member in cluster.members:
            valid = [member.post("/1.0/tokens/verify", {"token": token})["valid"] for token in (own, stored, unstored)]
            assert valid == [False, not includes_descendants, not includes_descendants], f"{member.name}: {valid}"
        page.press("Done")
    desk.go(page, "audit")
    page.sees("revoked everything issued by ivan")


@flow("undoing a revocation of descendants first lists the administrators that come back")
def undo_descendants(desk, cluster):
    own = mint(cluster, subject="judy", scopes=["admin"])
    stored = post_as(cluster, own, "/1.0/tokens", {"subject": "deputy", "scopes": ["admin"], "name": "deputy key"})["token"]
    cluster.members[0].post("/1.0/clients", {"name": "judy", "scopes": ["read"], "audiences": ["@cluster"]})
    revoked = cluster.members[0].post("/1.0/revoke", {"text": "judy", "kind": "owner", "with_descendants": True})
    page = desk.admin(f"revocations/{revoked['undo_ids'][-1]}")
    page.open_dialog("Undo")
    page.sees("This brings back 0 API keys, 1 stored token and 0 certificates")
    page.sees('Token "deputy key" of deputy')
    page.submit("Undo")
    page.sees("permanently ended 1 OAuth client")
    assert [cluster.members[0].post("/1.0/tokens/verify", {"token": token})["valid"] for token in (own, stored)] == [False, True]


@flow("the debugger shows who revoked a token and why, and never its signature", long=True)
def explain_revocation(desk, cluster):
    token = mint(cluster, subject="ci-runner")
    cluster.members[1].post("/1.0/revocations", {"token": token, "reason": "found in a public build log", "wait": "everywhere"})
    page = desk.admin("debugger")
    page.fill("Token", f'curl -H "Authorization: Bearer {token}" https://example.org/')
    page.sees("Rejected: token revoked")
    page.sees("root revoked this token")
    page.sees("Reason: “found in a public build log”")
    assert page.run("[...document.querySelectorAll('.member-list strong')].map(name => name.innerText).sort()") == sorted(one.name for one in cluster.members)
    shown = page.run("document.documentElement.outerHTML + document.getElementById('token').value")
    assert token.split(".")[2] not in shown, "the signature is on the page"


@flow("the debugger describes each reason for a rejection", long=True)
def reasons(desk, cluster):
    valid = mint(cluster, subject="frank")
    head, body, signature = valid.split(".")
    forged = f"{head}.{body}.{signature[:10]}{'A' if signature[10] != 'A' else 'B'}{signature[11:]}"
    departed = mint(cluster, subject="departed")
    cluster.members[0].post("/1.0/revocations", {"subject": "departed"})
    page = desk.admin()
    for token, expectations, verdict in [
        (forged, {}, "Rejected: invalid signature"),
        (mint(cluster, not_before=int(time.time()) + 600), {}, "Rejected: token not valid yet"),
        (mint(cluster, audience=["deploy"]), {"Expected audience": "mail"}, "Rejected: wrong audience"),
        (mint(cluster, audience=["billing"]), {}, "Its audience is billing"),
        (valid, {"Required scope": "admin"}, "Rejected: required scope missing"),
        (departed, {}, "Rejected: subject revoked"),
        (mint(cluster, expires_in=1), {}, "Rejected: token expired"),
        ("a.b.c", {}, "Rejected: not a well-formed JWT"),
    ]:
        desk.go(page, "keys")
        desk.go(page, "debugger")
        for label, value in expectations.items():
            page.fill(label, value)
        page.fill("Token", token)
        page.sees(verdict)
        assert token is not forged or "Create a similar token" not in page.text(), "forged claims are offered as a template"


@flow("the audit log is verified in the browser", long=True)
def verify_audit_log(desk, cluster):
    page = desk.admin("audit")
    page.run("""{
        const realFetch = fetch, held = new Promise(resolve => (window.release = resolve));
        window.fetch = async (url, options) => (url.pathname.endsWith('/audit/head') && await held, realFetch(url, options));
    }""")
    page.press("Verify integrity")
    page.until("the button is busy", "Boolean(document.querySelector('main button:is(:disabled, [aria-disabled])'))")
    page.run("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))).then(release)")
    page.sees("are intact")
    assert page.run("document.activeElement.innerText") == "Verify integrity", "the button lost the focus"
