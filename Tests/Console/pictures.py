"""The console as people meet it, for docs/console.md and for looking at."""

import http.client
import json
import signal
import ssl
import subprocess
import time

import crowd
from flows import mint, turn_pages, turned
from members import until


def as_somebody(cluster, token, path, body):
    """Through TLS, so that the record names him."""
    context = ssl.create_default_context(cadata=cluster.members[0].command("cluster", "certificate", "--authority"))
    connection = http.client.HTTPSConnection("127.0.0.1", cluster.members[0].port, context=context)
    connection.request("POST", path, json.dumps(body), {"Authorization": f"Bearer {token}", "Content-Type": "application/json"})
    answer = connection.getresponse()
    data = json.loads(answer.read())
    assert answer.status < 300, data
    return data["metadata"]


def furnish(cluster):
    """A cluster with some people in it. Returns the token that alice revoked."""
    first, folder = cluster.members[0], cluster.folder
    alice, bob = (mint(cluster, subject=name, scopes=["admin"], name=name, expires_in=86400 * 90) for name in ("alice", "bob"))
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", folder / "ca.key", "-out", folder / "ca.crt", "-days", "24",
                    "-subj", "/CN=build-ca"], check=True, capture_output=True)
    as_somebody(cluster, bob, "/1.0/authorities", {"name": "build-ca", "certificate": (folder / "ca.crt").read_text()})
    first.command("trust", "issue", "--name", "backup", "--out", str(folder / "backup"))
    as_somebody(cluster, alice, "/1.0/tokens", {"subject": "backup", "scopes": ["read"], "name": "nightly backup", "expires_in": 86400 * 12})
    leaked = as_somebody(cluster, bob, "/1.0/tokens", {"subject": "ci-runner", "scopes": ["read", "deploy:write"], "name": "build 4711", "expires_in": 28800})["token"]
    as_somebody(cluster, alice, "/1.0/revocations", {"token": leaked, "reason": "found in a public build log", "wait": "everywhere"})
    return leaked


FOR_DOCS = ("explain", "member-away")


def take(desk, cluster, folder, entries, everything):
    folder.mkdir(parents=True, exist_ok=True)

    def keep(page, name, whole=True):
        if not everything and name not in FOR_DOCS:
            return
        page.picture(folder / f"{name}.png", whole)
        subprocess.run(["pngquant", "--force", "--ext", ".png", "--speed", "1", "--nofs", "64", folder / f"{name}.png"], check=True)
        print(f"{folder / name}.png, {(folder / f'{name}.png').stat().st_size // 1024} KiB", flush=True)

    leaked = furnish(cluster)
    page = desk.admin()
    page.sees("found in a public build log")
    keep(page, "overview")

    cluster.members[0].command("trust", "issue", "--name", "ci-runner", "--days", "3", "--out", str(cluster.folder / "ci"))
    desk.go(page, "explain")
    page.fill("Token", leaked)
    page.key("Tab")
    page.sees("Refused: revoked")
    page.run("document.activeElement.blur()")
    keep(page, "explain")

    desk.go(page, "trusted")
    page.open_dialog("New token…")
    page.fill("Whom it speaks for", "carol")
    page.fill("Its name", "carol's phone")
    page.press("Make token")
    page.sees("It is shown this once")
    keep(page, "new-token", whole=False)
    page.press("Done")

    away = next(one for one in reversed(cluster.members) if one is not cluster.leader)
    away.signal(signal.SIGSTOP)
    try:
        page.run("location.hash = '#/revoked'")
        page.open_dialog("Revoke…")
        page.fill("Which", "lfJ2kQx0vE6n1cYbT7mw4A")
        page.press("Revoke")
        page.sees(f"Waiting for {away.name}")
        keep(page, "revoking", whole=False)
        turned(page, 20)
        page.press("Done")
        page.look(1280, dark=True)
        desk.go(page, "")
        page.sees(f"{away.name} has been silent")
        keep(page, "member-away-dark")
        page.look(1280)
        keep(page, "member-away")
        page.look(390)
        other = next(one for one in cluster.members[1:] if one is not away)
        other.signal(signal.SIGSTOP)
        try:
            page.sees("Every token is refused", 30)
            keep(page, "majority-lost-390")
        finally:
            other.signal(signal.SIGCONT)
    finally:
        away.signal(signal.SIGCONT)
    if entries:
        begun = time.monotonic()
        # An open page would ask again after each of them.
        desk.close()
        until("the members are back", lambda: all(one.is_ready() for one in cluster.members))
        missing = entries - len(cluster.members[0].get("/1.0/certificates"))
        crowd.trust(cluster, missing)
        print(f"{missing} certificates were added in {time.monotonic() - begun:.0f} s", flush=True)
        page = desk.admin("trusted")
        page.sees("laptop-")
        keep(page, "trusted-many", whole=False)
        print(f"the next hundred took {turn_pages(page):.0f} ms (median of 5)")

