"""Working in the console with a role instead of the admin scope."""

import os

import looks
import samples
from flow import IN_EFFECT, flow
from flows_credentials import press_in_row
from samples import certificates_named, mint, post_as, verify


def team(cluster, name, allow=("tokens", "revoke"), scopes=()):
    """Creates a role, and returns a token that holds it."""
    cluster.members[0].post("/1.0/roles", {
        "name": name, "allow": list(allow), "subjects": [f"{name}/*"], "scopes": [f"{name}:*"], "audiences": [f"{name}.example"],
        "expires_in_max": 2 * 86_400})
    return mint(cluster, subject=f"{name}-team", scopes=[f"role:{name}", *scopes])


def issue(cluster, holder, role, name):
    return post_as(cluster, holder, "/1.0/tokens", {"name": name, "subject": f"{role}/{name}", "scopes": [f"{role}:read"], "audience": f"{role}.example"})["token"]


def navigation(page):
    return page.run("[...document.querySelectorAll('#pages a')].map(link => link.innerText.trim())")


def buttons(page):
    return page.run("[...document.querySelectorAll('main .change')].map(button => button.innerText)")


def picture(page, name):
    if folder := os.environ.get("CREDENCE_PICTURES"):
        page.picture(f"{folder}/role-{name}.png")


@flow("the holder of a role signs in, issues a token, revokes it, and sees nothing of another team")
def holder(desk, cluster):
    shop, billing = team(cluster, "shop"), team(cluster, "billing")
    issue(cluster, billing, "billing", "invoices")
    post_as(cluster, billing, "/1.0/revocations", {"token": issue(cluster, billing, "billing", "ledger"), "reason": "billing leak"})
    page = desk.page(token=shop)
    page.sees("No tokens are stored.")
    assert navigation(page) == ["Tokens", "Roles", "Revocations", "Token debugger"], navigation(page)

    page.open_dialog("Create token")
    page.sees("Your role allows: shop/*")
    picture(page, "create")
    page.submit("Create token", {"Name": "cart", "Subject": "shop/cart", "Scopes": "shop:read"})
    token = page.run("document.querySelector('.secret').innerText")
    assert verify(cluster, token)["valid"]
    page.press("Done")
    page.sees("shop/cart")
    picture(page, "tokens")
    press_in_row(page, "shop/cart", "Revoke")
    page.submit("Revoke", {"Reason": "no longer needed"})
    page.sees(IN_EFFECT)
    page.press("Done")
    assert verify(cluster, token)["reason"] == "token_revoked"

    page.press("cart")
    page.sees("Issued through role")
    for path, text in [("revocations", "no longer needed"), ("roles", "shop:*"), ("roles/shop", "shop.example"), ("tokens?unused=7", "No tokens match"),
                       ("keys", "shop/cart"), ("", "shop/cart")]:
        desk.go(page, path)
        page.sees(text)
        assert "billing" not in page.run("document.documentElement.outerHTML"), path
        assert set(buttons(page)) <= {"Revoke access", "Create API key", "Create token"}, buttons(page)
        looks.check(page, f"{path} for the holder of a role")
        picture(page, path.split("?")[0].replace("/", "-"))
    page.press("shop/cart")
    page.sees("revoked token cart of shop/cart")
    assert buttons(page) == ["Suspend subject", "Revoke access"], buttons(page)
    desk.go(page, "subjects/billing%2Finvoices")
    assert "No stored token that you can see" in page.text() and not buttons(page)
    desk.go(page, "debugger")
    page.fill("Token", token)
    page.sees("shop-team revoked this token")
    picture(page, "debugger")
    page.press("Sign out")
    page.sees("Need a token?")


@flow("an administrator who narrows a role's key is told that the role can reverse it")
def reversible_edit(desk, cluster):
    key = post_as(cluster, team(cluster, "dock"), "/1.0/tokens", {"api_key": True, "subject": "dock/1", "scopes": ["dock:read"], "audience": "dock.example"})
    page = desk.admin(f"tokens/{key['id']}")
    page.open_dialog("Edit")
    page.submit("Save", {"Expires in": "1h"})
    page.sees("The role of this key can reverse the change")
    picture(page, "reversible-edit")
    page.press("Done")


@flow("a role with the read scope gets actions only for its own team")
def reading_holder(desk, cluster):
    own, other = team(cluster, "mail", scopes=["read"]), team(cluster, "maps")
    issue(cluster, own, "mail", "shared-name")
    issue(cluster, other, "maps", "shared-name")
    page = desk.page("tokens?about=shared-name", token=own)
    rows = page.run("[...document.querySelectorAll('tbody tr')].map(row => [row.querySelector('[data-label=Subject]').innerText, Boolean(row.querySelector('.change'))])")
    assert sorted(rows) == [["mail/shared-name", True], ["maps/shared-name", False]], rows


@flow("a role issues and removes a certificate, creates an enrollment token, and reads the audit log", long=True, may_fail=True)
def certificate_holder(desk, cluster):
    page = desk.page(token=team(cluster, "plant", allow=["certificates", "audit"]))
    assert navigation(page) == ["Certificates", "Roles", "Revocations", "Audit log"], navigation(page)
    page.open_dialog("Create enrollment token")
    page.submit("Create token", {"Name": "plant/kiosk"})
    page.press("Done")
    press_in_row(page, "plant/kiosk", "Revoke")
    page.submit("Revoke")
    page.open_dialog("Issue from CSR")
    page.submit("Issue certificate", {"Name": "plant/sensor", "Certificate signing request": samples.signing_request(cluster, "sensor")})
    page.press("Done")
    page.sees("1 certificate")
    picture(page, "certificates")
    page.press("plant/sensor")
    page.open_dialog("Remove")
    page.submit("Remove")
    assert not certificates_named(cluster, "plant/sensor")
    desk.go(page, "audit")
    page.sees("plant/sensor")


@flow("narrowing or removing a role shows what it invalidates, and an unknown role gets a warning", long=True, may_fail=True)
def effects(desk, cluster):
    token = issue(cluster, team(cluster, "docs"), "docs", "search")
    page = desk.admin("roles/docs")
    page.open_dialog("Remove")
    page.sees("This invalidates 1 stored token and 0 enrollment tokens.")
    page.press("Cancel")
    page.open_dialog("Edit")
    page.fill("Scopes", "docs:write")
    page.press("Save")
    page.sees("This invalidates 1 stored token")
    assert verify(cluster, token)["valid"]
    page.submit("Narrow role")
    assert verify(cluster, token)["reason"] == "role_changed"
    desk.go(page, "tokens")
    page.open_dialog("Create token")
    page.submit("Create token", {"Name": "typo", "Subject": "typo", "Scopes": "role:dosc"})
    page.sees("There is no role named dosc")


@flow("a role that cannot list tokens is warned only before it suspends an unknown subject", long=True, may_fail=True)
def mistyped_subject(desk, cluster):
    key = samples.api_key(cluster, "desk/1")
    page = desk.page("subjects/desk%2F1", token=team(cluster, "desk", allow=["revoke"]))
    page.open_dialog("Suspend subject")
    assert "--unseen" not in page.text()
    page.submit("Suspend")
    page.key("Escape")
    assert verify(cluster, key["token"])["reason"] == "subject_suspended"
    desk.go(page, "subjects/desk%2Ftypo")
    page.open_dialog("Suspend subject")
    page.press("Suspend")
    page.sees("Check its spelling.")
    assert not cluster.members[0].get("/1.0/subjects/suspended?subject=desk/typo")
    page.submit("Suspend anyway")
    assert cluster.members[0].get("/1.0/subjects/suspended?subject=desk/typo")
