"""Takes screenshots of the console, for the manual and for reviewing its layout."""

import signal
import subprocess

import crowd
import samples
from desk import SIGN_IN_PAGE, token_id
from flow import PAGES
from provider import identity_provider
from samples import mint, post_as

DAY = 86_400
WIDTHS = (390, 1280, 1920)
FOR_MANUAL = ("overview", "tokens", "subject", "debugger", "outage")


def populate(cluster):
    """Gives the cluster some users and traffic. Returns an administrator's token and a revoked token."""
    alice, bob = (mint(cluster, subject=name, scopes=["admin"], name=f"{name}-laptop", expires_in=90 * DAY) for name in ("alice", "bob"))
    post_as(cluster, bob, "/1.0/authorities", {"name": "build-ca", "restricted": True, "certificate": samples.certificate(cluster, "build-ca", is_ca=True)})
    post_as(cluster, bob, "/1.0/certificates/issue", {"name": "backup-host", "days": 26, "restricted": False, "certificate_request": samples.signing_request(cluster, "backup-host")})
    post_as(cluster, alice, "/1.0/clients", {"name": "billing", "scopes": ["orders:read", "invoices:write"], "audiences": ["api.example"]})
    post_as(cluster, alice, "/1.0/roles", {
        "name": "shop", "allow": ["tokens", "revoke"], "subjects": ["shop/*"], "scopes": ["shop:*"], "audiences": ["shop.example"], "expires_in_max": 30 * DAY})
    post_as(cluster, alice, "/1.0/roles", {"name": "collector", "allow": ["audit"]})
    service = post_as(cluster, alice, "/1.0/tokens", {"subject": "storefront", "scopes": ["orders:read"], "name": "storefront-prod", "expires_in": 12 * DAY})["token"]
    for subject, name in (("customer/41", "production"), ("customer/42", "staging"), ("customer/42", "production")):
        key = post_as(cluster, alice, "/1.0/tokens", {"api_key": True, "subject": subject, "name": name, "scopes": ["orders:read"], "audience": "api.example"})
    post_as(cluster, bob, f"/1.0/tokens/{key['id']}/rotate", {"overlap_seconds": DAY})
    leaked = post_as(cluster, bob, "/1.0/tokens", {"subject": "ci-runner", "scopes": ["deploy"], "name": "build-4711", "expires_in": DAY})["token"]
    post_as(cluster, alice, "/1.0/revocations", {"token": leaked, "reason": "found in a public build log", "wait": "everywhere"})
    for number in range(1_200):
        cluster.members[number % 3].post("/1.0/tokens/verify", {"token": service if number % 100 else leaked})
    return alice, leaked


def take(desk, cluster, folder, everything):
    folder.mkdir(parents=True, exist_ok=True)
    first = cluster.members[0]

    def save(page, name, whole=True):
        page.run("document.activeElement.blur()")
        for width in WIDTHS if everything else (1280,) if name in FOR_MANUAL else ():
            file = folder / (f"{name}-{width}.png" if everything else f"{name}.png")
            page.look(width, 800)
            page.picture(file, whole)
            if not everything:
                subprocess.run(["pngquant", "--force", "--ext", ".png", "--speed", "1", "--nofs", "128", file], check=True)
            print(file, flush=True)
        page.look(1280, 800)

    first.command("config", "set", "issuer=https://localhost")
    admin, leaked = populate(cluster)
    page = desk.page(token=admin)
    page.sees("The cluster is healthy")
    save(page, "overview")
    desk.go(page, "tokens")
    save(page, "tokens")
    desk.go(page, "subjects/customer%2F42")
    save(page, "subject")
    desk.go(page, "debugger")
    page.fill("Token", leaked)
    page.sees("Rejected: token revoked")
    save(page, "debugger")

    if everything:
        first.command("trust", "issue", "--name", "ci-runner", "--expires-in", "3d", "--restricted", "--projects", "web", "--out", str(cluster.folder / "ci"))
        first.command("trust", "add", "heidi", "--admin")
        first.command("cluster", "add", "m4")
        first.command("key", "rotate")
        with identity_provider(desk, cluster, seconds=600):
            other_pages(desk, cluster, page, leaked, save)
        crowd.trust(cluster, 20)
        desk.go(page, "certificates")
        save(page, "certificates-many", whole=False)

    desk.go(page, "")
    stopped = sorted(cluster.members[1:], key=lambda member: member is cluster.leader)
    try:
        stopped[0].signal(signal.SIGSTOP)
        page.sees(f"{stopped[0].name} is unreachable")
        save(page, "member-down")
        stopped[1].signal(signal.SIGSTOP)
        page.sees("m1 rejects all tokens, and")
        page.sees("Only 1 of 3")
        save(page, "outage")
    finally:
        for member in stopped:
            member.signal(signal.SIGCONT)


def other_pages(desk, cluster, page, leaked, save):
    signed_out = desk.page()
    signed_out.sees(SIGN_IN_PAGE)
    save(signed_out, "sign-in")
    signed_out.fill("Token", leaked)
    signed_out.press("Sign in")
    signed_out.sees("This token was revoked")
    save(signed_out, "sign-in-failed")
    for path in PAGES:
        if path not in ("tokens", "debugger"):
            desk.go(page, path)
            save(page, path or "overview-warning")
        if path in ("certificates", "authorities", "clients", "roles", "keys", "issuers", "revocations", "members"):
            desk.go(page, page.run("document.querySelector('tbody th a').hash.slice(2)"))
            save(page, f"{path}-details")
    desk.go(page, f"tokens/{token_id(leaked)}")
    save(page, "tokens-details")
    desk.go(page, "tokens")
    page.open_dialog("Create token")
    save(page, "dialog-create-token", whole=False)
    page.press("Cancel")
    page.open_dialog("Revoke access")
    page.fill("Subject, name, ID or token", "bob")
    page.press("Also revoke everything it issued")
    page.press("Next")
    page.sees("Stops working")
    save(page, "dialog-revoke-access", whole=False)
    page.press("Cancel")
