"""What people do with the console. Each flow is a claim; those marked `long` run with --all only."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import tempfile
import time
import urllib.request

import crowd
import looks
import relay
from browser import Browser
from desk import Desk, token_id
from members import accepts, free_ports, pin_of, until

FLOWS = []
SCRIPT = "<img src=x onerror=alert(1)>"
PAGES = ["", "explain", "trusted", "revoked", "members", "changes", "load"]


def flow(claim, long=False, may_fail=False):
    def keep(work):
        FLOWS.append((claim, work, long, may_fail))
        return work
    return keep


def mint(cluster, **what):
    return cluster.members[0].post("/1.0/tokens", {"subject": "alice", "scopes": ["read"], **what})["token"]


def turned(page, seconds=60):
    page.sees("Every member refuses it.", seconds)


@flow("somebody signs in by a token, reloads, opens a second tab, and signs out of both", may_fail=True)
def sign_in(desk, cluster):
    context = desk.browser.context()
    page = desk.page(token=cluster.admin_token, context=context)
    page.sees("Cluster")
    page.send("Page.reload")
    page.sees("Latest changes")
    second = desk.page("members", context=context)
    second.sees("voters are up")
    second.press("Sign out")
    second.sees("You have none?")
    page.sees("You have none?")


@flow("a token that is no good does not sign in, and the page says why", may_fail=True)
def refused_sign_in(desk, cluster):
    page = desk.page()
    page.fill("Token", mint(cluster)[:-8] + "AAAAAAAA")
    page.press("Sign in")
    page.until("a reason", "document.querySelector('main [role=alert]')?.innerText.length > 5")


@contextlib.contextmanager
def identity_provider(desk, cluster, seconds):
    """One that signs everybody in, whose tokens are good for so long, and that the cluster trusts as `corp`."""
    [port] = free_ports(1)
    issuer = f"http://127.0.0.1:{port}"
    program = pathlib.Path(__file__).parents[1] / "InteropTools/identity_provider.py"
    process = subprocess.Popen([os.environ.get("CREDENCE_PYTHON", "/usr/bin/python3"), program, str(port), "credence"])
    try:
        until("the provider listens", lambda: accepts(port))
        urllib.request.urlopen(f"{issuer}/steer?seconds={seconds}").close()
        first = cluster.members[0]
        first.command("issuer", "add", "corp", "--issuer", issuer, "--audience", "credence", "--client-id", "credence")
        first.command("issuer", "rule", "add", "corp", "--match", "groups=admins", "--scope", "admin")
        desk.providers.append(issuer)
        try:
            yield lambda path: json.load(urllib.request.urlopen(issuer + path))
        finally:
            first.command("issuer", "remove", "corp")
    finally:
        process.terminate()
        process.wait()


@flow("somebody signs in at an identity provider, comes back to his page, and stays signed in until he signs out", may_fail=True)
def provider_sign_in(desk, cluster):
    with identity_provider(desk, cluster, seconds=15) as ask:
        page = desk.page("revoked")
        ask("/steer?state=other")
        page.press("Continue with corp")
        page.sees("belongs to another sign-in")
        ask("/steer?state=")
        page = desk.page("revoked")
        page.press("Continue with corp")
        page.until("his page", "document.querySelector('main h1')?.innerText && location.hash == '#/revoked' && !location.search && document.querySelector('#who').innerText.includes('alice@example.org')")
        # The provider's tokens end soon, and the page gets the next one before.
        ask("/steer?seconds=600")
        until("it renews itself", lambda: ask("/counts").get("refresh_token", 0) >= 1, 30)
        # Once the browser has the answer, with its cookies.
        until("the page has more time", lambda: sum(
            one["method"] == "Network.responseReceived" and one["params"]["response"]["url"].endswith("sign-in-answer") for one in page.events) >= 2)
        page.send("Page.reload")
        page.sees("alice@example.org")
        page.press("Sign out")
        page.sees("Continue with corp")


@flow("a revoked token is explained: who, when, why, and what each member says", long=True)
def explain(desk, cluster):
    token = mint(cluster, subject="ci-runner")
    cluster.members[1].post("/1.0/revocations", {"token": token, "reason": "found in a public build log", "wait": "everywhere"})
    page = desk.admin("explain")
    page.fill("Token", f'curl -H "Authorization: Bearer {token}" https://example.org/')
    page.key("Tab")
    page.sees("Refused: revoked")
    page.sees("found in a public build log")
    for member in cluster.members:
        page.sees(member.name)
    assert page.run("document.querySelectorAll('.members li').length") == len(cluster.members)
    shown = page.run("document.documentElement.outerHTML + document.getElementById('token').value")
    assert token.split(".")[2] not in shown, "the signature is on the page"


@flow("a name in place of a token's id is not said to be revoked")
def revoke_by_name(desk, cluster):
    page = desk.admin("revoked")
    page.open_dialog("Revoke…")
    page.fill("Which", "deploy")
    page.press("Revoke")
    page.sees("no id as the cluster makes them")
    assert all(one.get("token_id") != "deploy" for one in cluster.members[0].get("/1.0/revocations"))


@flow("a token is revoked, and every member is seen to refuse it")
def revoke(desk, cluster):
    token = mint(cluster)
    page = desk.admin("explain")
    page.fill("Token", token)
    page.key("Tab")
    page.sees("Accepted")
    page.open_dialog("Revoke it…")
    page.fill("Why", "a test")
    page.press("Revoke it")
    turned(page)
    for member in cluster.members:
        assert member.post("/1.0/tokens/verify", {"token": token})["valid"] is False
    page.press("Done")
    page.sees("Refused: revoked")


@flow("a laptop is lost: all that it gets in with ends in one go", long=True)
def lost_laptop(desk, cluster):
    with tempfile.TemporaryDirectory() as folder:
        cluster.members[0].command("trust", "issue", "--name", "laptop", "--out", f"{folder}/laptop")
    token = mint(cluster, subject="laptop", name="laptop's own")
    page = desk.admin("trusted?about=laptop")
    page.press("laptop")
    page.sees("May\tadmin")
    page.open_dialog("Take away all access of laptop…")
    page.fill("Why", "left in a train")
    page.press("Take it away")
    turned(page)
    assert not any(one["own"] and one["state"] == "works" for one in cluster.members[2].get("/1.0/access?of=laptop")["items"])
    assert cluster.members[2].post("/1.0/tokens/verify", {"token": token})["valid"] is False


@flow("what was made with a lost laptop stays, until somebody says that it ends too", long=True)
def made_for_others(desk, cluster):
    first = cluster.members[0]
    own = mint(cluster, subject="ivan", scopes=["admin"])
    left = subprocess.run(
        ["curl", "--silent", "--fail", "--insecure", "--header", "@-", "--json", '{"subject":"spare","scopes":["admin"]}', f"https://127.0.0.1:{first.port}/1.0/tokens"],
        input=f"Authorization: Bearer {own}", capture_output=True, text=True, check=True)
    page = desk.admin()
    for ends in (False, True):
        page.open_dialog("Take away access…")
        page.fill("Name of a person", "ivan")
        page.press("Next")
        page.sees("What ivan made for others")
        if ends:
            page.press("End that too")
            page.sees("--with-descendants")
        page.press("Take it away")
        turned(page)
        assert first.post("/1.0/tokens/verify", {"token": json.loads(left.stdout)["metadata"]["token"]})["valid"] is not ends
        page.press("Done")


@flow("a token that one service refuses: it is explained as it is entered, and the page says for whom it is good", long=True)
def refused_by_a_service(desk, cluster):
    page = desk.admin("explain")
    page.fill("Token", mint(cluster, audience=["billing"]))
    page.sees("It is meant for billing", 20)


@flow("a token of another issuer that is revoked here is refused", long=True)
def foreign_token(desk, cluster):
    with identity_provider(desk, cluster, seconds=600) as ask:
        token = ask("/tokens")["id_token"]
        page = desk.admin("explain")
        page.fill("Token", token)
        page.key("Tab")
        page.open_dialog("Revoke it…")
        assert token.split(".")[2] not in page.run("document.documentElement.outerHTML"), "the signature is on the page"
        page.press("Revoke it")
        turned(page)
        assert cluster.members[2].post("/1.0/tokens/verify", {"token": token})["valid"] is False, "it is still accepted"


@flow("another issuer is among the trusted, with whom it lets in, and its token is explained as members take it", long=True)
def issuers(desk, cluster):
    with identity_provider(desk, cluster, seconds=600) as ask:
        page = desk.admin("trusted")
        page.sees("groups is admins: admin", 20)
        looks.check(page, "trusted, with an issuer")
        page.press("corp")
        page.sees("Issuer corp")
        desk.go(page, "explain")
        page.fill("Token", ask("/tokens")["id_token"])
        page.sees("It speaks for corp:248289761001, may")


@flow("a new token is shown once, and its QR code is the token", long=True)
def new_token(desk, cluster):
    page = desk.admin("trusted")
    page.open_dialog("New token…")
    page.fill("Whom it speaks for", "carol")
    page.fill("Its name", "carol's phone")
    page.press("Make token")
    page.sees("It is shown this once")
    token = page.run("document.querySelector('.secret').innerText")
    assert cluster.members[1].post("/1.0/tokens/verify", {"token": token})["subject"] == "carol"
    box = page.run("(() => { const e = document.querySelector('.qr'); e.scrollIntoView(); const b = e.getBoundingClientRect(); return [b.x, b.y, b.width, b.height] })()")
    with tempfile.NamedTemporaryFile(suffix=".png") as file:
        page.picture(file.name, whole=False, clip={"x": box[0], "y": box[1], "width": box[2], "height": box[3], "scale": 3})
        read = subprocess.run(["zbarimg", "--quiet", "--raw", file.name], capture_output=True, text=True)
    assert read.stdout.strip() == token, "the QR code says something else"
    page.press("Done")
    page.until("the token is gone from the page", f"!document.documentElement.outerHTML.includes('{token}')")


@flow("what a reader sees has no button that answers 403", long=True)
def reader(desk, cluster):
    page = desk.page(token=mint(cluster, subject="bob", scopes=["read"], name="bob looks"))
    for path in PAGES:
        desk.go(page, path)
        page.until("the page", "Boolean(document.querySelector('main h1'))")
        buttons = page.run("[...document.querySelectorAll('main button')].map(one => one.innerText)")
        assert not [one for one in buttons if one.endswith("…")], f"{path}: {buttons}"


@flow("names are text, never markup, in every list")
def markup(desk, cluster):
    mint(cluster, subject=SCRIPT, name=SCRIPT)
    cluster.members[0].post("/1.0/revocations", {"subject": f"{SCRIPT} who left", "reason": SCRIPT})
    page = desk.admin()
    for path in ["", "trusted", "revoked", "changes"]:
        desk.go(page, path)
        page.until(f"{path or 'the overview'} shows it as text", f"document.querySelector('main').innerText.includes({json.dumps(SCRIPT)})")
    assert page.run("document.querySelectorAll('img').length") == 0


@flow("the record of changes is verified in the browser", long=True)
def verify(desk, cluster):
    page = desk.admin("changes")
    page.press("Verify")
    page.sees("are whole")


@flow("two members that stop are said, and that they are back too", long=True, may_fail=True)
def majority_lost(desk, cluster):
    page = desk.admin()
    stopped = cluster.members[1:]
    begun = time.monotonic()
    try:
        for member in stopped:
            member.signal(signal.SIGSTOP)
        page.until("that too few members are up", "document.querySelector('h1').innerText.includes('too few members') || document.querySelector('h1').innerText.startsWith('Too few members')")
        print(f"        said after {time.monotonic() - begun:.1f} s")
        page.sees("Every token is refused")
    finally:
        for member in stopped:
            member.signal(signal.SIGCONT)
    page.until("that it works again", "/^(All is well|It works)/.test(document.querySelector('h1').innerText)")


@flow("all files are below 60 KB and the first page below 40, as they are sent", long=True)
def small_and_fast(desk, cluster):
    times, bare = [], []
    paint = "performance.getEntriesByName('first-contentful-paint')[0]?.startTime"
    for _ in range(5):
        # What a new tab and a handshake take, whatever the page.
        word = desk.browser.page(context=desk.browser.context())
        word.open(f"{desk.base}../readyz")
        bare.append(word.until("the first paint", paint))
        word.close()
        page = desk.page()
        page.sees("You have none?")
        times.append(page.until("the first paint", paint))
        desk.close()
    page = desk.admin()
    page.sees("Latest changes")
    measure = "performance.getEntriesByType('resource').concat(performance.getEntriesByType('navigation')).filter(one => /\\/ui\\/([^/]+\\/[^/]+)?$/.test(one.name.split('#')[0])).reduce((sum, one) => sum + one.encodedBodySize, 0)"
    first = page.run(measure)
    for path in PAGES:
        desk.go(page, path)
    page.run("import(document.querySelector('script').src.replace('main.js', 'actions.js')).then(() => 1)")
    whole = page.run(measure)
    if not page.run("performance.getEntriesByType('resource').some(one => one.encodedBodySize < one.decodedBodySize)"):
        return print("        not measured: files from a folder are not compressed")
    print(f"        first page {first} bytes, all {whole} bytes, first paint after {sorted(times)[2]:.0f} ms, of /readyz after {sorted(bare)[2]:.0f} (medians of 5)")
    assert first < 40_000 and whole < 60_000, "too much"


@flow("somebody signs in by the certificate that his browser has", long=True)
def certificate(desk, cluster):
    with tempfile.TemporaryDirectory() as folder:
        cluster.members[0].command("trust", "issue", "--name", "desk-1", "--out", f"{folder}/desk-1")
        with Browser(cluster.public_key_pin(), certificate=f"{folder}/desk-1") as browser:
            page = Desk(browser, cluster).page()
            page.press("Continue as desk-1, administrator")
            page.sees("Latest changes")


@flow("a session that ends says so, and asks again who it is", long=True, may_fail=True)
def session_ends(desk, cluster):
    # On a busy machine a token may end before anybody has signed in with it.
    for seconds in (6, 18, 54):
        page = desk.page()
        page.sees("You have none?")
        page.fill("Token", mint(cluster, subject="eve", expires_in=seconds))
        page.press("Sign in")
        outcome = "document.querySelector('main').innerText.match(/You are signed out:|expired|ended as it began/)?.[0]"
        if page.until("the end of the session", outcome, seconds + 60).startswith("You"):
            break
    page.sees("You are signed out:")
    page.sees("You have none?")


@flow("each reason for a refusal is said in words", long=True)
def reasons(desk, cluster):
    good = mint(cluster, subject="frank")
    head, body, signature = good.split(".")
    swapped = "A" if signature[10] != "A" else "B"
    gone = mint(cluster, subject="gone")
    cluster.members[0].post("/1.0/revocations", {"subject": "gone"})
    short = mint(cluster, expires_in=1)
    cases = [
        (head + "." + body + "." + signature[:10] + swapped + signature[11:], {}, "bad signature"),
        (mint(cluster, not_before=int(time.time()) + 600), {}, "not valid yet"),
        (mint(cluster, audience=["deploy"]), {"Its name for itself": "mail"}, "meant for another service"),
        (good, {"Scope that it needs": "admin"}, "it may not do this"),
        (gone, {}, "its subject is revoked"),
        (short, {}, "expired"),
        ("a.b.c", {}, "not a whole token"),
    ]
    for token, asked, words in cases:
        page = desk.admin("explain")
        if asked:
            page.press("Ask as a service would")
        for label, value in asked.items():
            page.fill(label, value)
        page.fill("Token", token)
        page.key("Tab")
        page.sees(f"Refused: {words}")


@flow("the command that a dialog shows does the same as the dialog", long=True)
def commands(desk, cluster):
    member = cluster.members[0]
    page = desk.admin()

    def shown(path, button, fields):
        desk.go(page, path)
        page.open_dialog(button)
        for label, value in fields.items():
            page.fill(label, value)
        line = page.run("document.querySelector('.same code').innerText")
        page.press("Cancel")
        tools = pathlib.Path(cluster.folder) / "bin"
        tools.mkdir(exist_ok=True)
        if not (tools / "credence").exists():
            (tools / "credence").symlink_to(pathlib.Path(cluster.binary).resolve())
        done = subprocess.run(["bash", "-c", line], capture_output=True, text=True, stdin=subprocess.DEVNULL, env={
            **cluster.environment, "PATH": f"{tools}:/usr/bin:/bin", "CREDENCE_ADDRESS": f"unix:{member.socket_path}"})
        assert done.returncode == 0, f"{line}: {done.stderr}"
        return done.stdout.strip()

    token = shown("trusted", "New token…", {"Whom it speaks for": "grace o'hara", "Its name": "grace's", "What it may do": "read deploy", "It ends after": "2h",
                                            "Whom it is meant for": "shop mail"})
    found = member.post("/1.0/tokens/verify", {"token": token})
    assert found["claims"]["aud"] == ["shop", "mail"], found
    assert found["subject"] == "grace o'hara" and sorted(found["scopes"]) == ["deploy", "read"], found
    shown("trusted", "Invite…", {"Name": "heidi's desk"})
    shown("members", "Add a member…", {"Name": "m9"})
    desk.go(page, f"trusted/token/{token_id(token)}")
    shown(f"trusted/token/{token_id(token)}", "Revoke this token…", {"Why": "it's a test"})
    assert member.post("/1.0/tokens/verify", {"token": token})["reason"] == "token_revoked"
    follower = next(one for one in cluster.members if one is not cluster.leader)
    shown(f"members/{follower.name}", f"Let {follower.name} lead…", {})
    assert cluster.leader is follower


@flow("a backup is saved, and opens with its passphrase", long=True)
def backup(desk, cluster):
    page = desk.admin("members")
    with tempfile.TemporaryDirectory() as folder:
        desk.browser.send("Browser.setDownloadBehavior", behavior="allow", downloadPath=folder, browserContextId=page.context)
        page.open_dialog(f"Back up {cluster.members[0].name}…")
        page.fill("Passphrase", "correct horse")
        page.press("Save")
        saved = until("the file is there", lambda: list(pathlib.Path(folder).glob("credence-*.snapshot")))[0]
        (pathlib.Path(folder) / "passphrase").write_text("correct horse\n")
        cluster.members[0].command("snapshot", "inspect", "--passphrase-file", f"{folder}/passphrase", str(saved))


@flow("a lost member is removed, and a new one takes its place, by what the console says", long=True, may_fail=True)
def replace_member(desk, cluster):
    page = desk.admin()
    lost = next(one for one in cluster.members[1:] if one is not cluster.leader)
    lost.stop()
    page.sees(f"{lost.name} has been silent")
    page.sees(f"127.0.0.1:{lost.port}")
    page.open_dialog(f"Remove {lost.name}…")
    page.fill("Type", lost.name)
    page.press(f"Remove {lost.name}")
    page.until("it is gone", f"!document.querySelector('main').innerText.includes({json.dumps(lost.name)} + ' has been silent')")
    desk.go(page, "members")
    page.open_dialog("Add a member…")
    page.fill("Name of the new member", "m4")
    page.press("Make join token")
    page.sees("It is shown this once")
    token = page.run("document.querySelector('.secret').innerText")
    page.press("Done")
    new = cluster.another("m4")
    new.start("--join", token)
    cluster.members[cluster.members.index(lost)] = new
    page.sees("3 of 3 voters are up", 60)


@flow("every page fits from 320 to 1920 px, light and dark, with 200 % text, and can be read and pressed", long=True)
def fits(desk, cluster):
    # Nowhere to break the line.
    mint(cluster, subject="s" * 60, name="n" * 60)
    cluster.members[0].post("/1.0/revocations", {"token": mint(cluster), "reason": "r" * 60})
    page = desk.admin()
    for path in [*PAGES, "members/m2"]:
        desk.go(page, path)
        for width in (320, 390, 768, 1280, 1920):
            for dark in (False, True):
                page.look(width, dark=dark)
                looks.check(page, f"{path or 'overview'} at {width} px{', dark' if dark else ''}")
        page.look(1280)
        page.send("Page.setFontSizes", fontSizes={"standard": 32, "fixed": 26})
        looks.check(page, f"{path or 'overview'} with 200 % text")
        page.send("Page.setFontSizes", fontSizes={"standard": 16, "fixed": 13})
    page.look(390)
    desk.go(page, "trusted")
    page.open_dialog("New token…")
    looks.check(page, "a dialog at 390 px")


@flow("when the system turns dark, the button offers light", long=True)
def dusk(desk, cluster):
    page = desk.admin()
    for dark, offer in ((False, "Dark"), (True, "Light")):
        page.look(1280, dark=dark)
        page.until(f"the button says {offer}", f"document.querySelector('#who button')?.innerText == '{offer}'")


@flow("all of it can be done with the keyboard", long=True)
def keyboard(desk, cluster):
    page = desk.admin("trusted")
    page.until("the heading has the focus", "document.activeElement.tagName == 'H1'")
    for _ in range(40):
        page.key("Tab")
        if page.run("document.activeElement.innerText") == "New token…":
            break
    assert page.run("getComputedStyle(document.activeElement).outlineStyle") == "solid", "the focus is not seen"
    page.key("Enter")
    page.until("a dialog", "document.querySelector('dialog').open && document.activeElement.closest('dialog') != null")
    page.key("Escape")
    page.until("it is closed, and the focus is back", "!document.querySelector('dialog').open && document.activeElement.innerText == 'New token…'")


@flow("it works behind nginx, below a path", long=True)
def proxy(desk, cluster):
    [port] = free_ports(1)
    folder = cluster.folder / "nginx"
    key, shown = relay.certificate(folder)
    (folder / "nginx.conf").write_text(f"""
        daemon off; pid {folder}/pid; error_log {folder}/error.log; events {{}}
        http {{
            access_log off; client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder}; uwsgi_temp_path {folder}; scgi_temp_path {folder};
            server {{
                listen 127.0.0.1:{port} ssl; ssl_certificate {shown}; ssl_certificate_key {key};
                location /x/ {{ proxy_pass https://127.0.0.1:{cluster.members[0].port}/; proxy_ssl_protocols TLSv1.3; proxy_http_version 1.1; proxy_set_header Connection ""; }}
            }}
        }}""")
    server = subprocess.Popen(["/usr/sbin/nginx", "-p", folder, "-c", folder / "nginx.conf"], stderr=subprocess.DEVNULL)
    try:
        until("nginx listens", lambda: accepts(port))
        with Browser(pin_of(port)) as browser:
            behind = Desk(browser, cluster, f"https://127.0.0.1:{port}/x/ui/")
            page = behind.admin()
            page.sees("Latest changes")
            page.send("Page.reload")
            for path in PAGES:
                behind.go(page, path)
            complaints = behind.complaints()
            assert not complaints, "\n".join(complaints)
    finally:
        server.terminate()
        server.wait()


@contextlib.contextmanager
def behind_relay(cluster):
    with relay.Relay(cluster.members[0], cluster.folder / "relay") as between, Browser(pin_of(between.server_port)) as browser:
        behind = Desk(browser, cluster, f"https://127.0.0.1:{between.server_port}/ui/")
        yield between, behind
        complaints = behind.complaints(may_fail=True)
        assert not complaints, "\n".join(complaints)


@flow("an answer that breaks off, or is somebody else's, is taken for none", long=True)
def spoiled_answers(desk, cluster):
    with behind_relay(cluster) as (between, behind):
        page = behind.admin("explain")
        between.spoils["GET /1.0/cluster/status"] = relay.BREAKS_OFF
        page.fill("Token", mint(cluster))
        page.sees("m1 does not answer.")
        between.spoils["GET /1.0/cluster/status"] = relay.SOMEBODY_ELSE
        page.sees("The answer is not from m1")
        between.spoils.clear()
        page.sees("What each member says")


@flow("a change whose answer was lost is not made again by the next press of the button", long=True)
def lost_answers(desk, cluster):
    with behind_relay(cluster) as (between, behind):
        page = behind.admin("trusted")
        for how, words in ((relay.BREAKS_OFF, "does not answer"), (relay.GATEWAY_TIMEOUT, "was 504"), (relay.SOMEBODY_ELSE, "is not from m1")):
            page.open_dialog("New token…")
            page.fill("Whom it speaks for", "heidi")
            page.fill("Its name", how)
            between.spoils["POST /1.0/tokens"] = how
            page.press("Make token")
            page.until(f"the dialog says {words!r}", f"document.querySelector('dialog').innerText.includes({json.dumps(words)})")
            between.spoils.clear()
            page.press("Make token")
            page.sees("a token was already made")
            page.press("Cancel")


@flow("of many thousand certificates the page holds a hundred", long=True)
def many_certificates(desk, cluster):
    crowd.trust(cluster, 5_000)
    page = desk.admin("trusted?about=laptop-")
    page.sees("5,000 entries", 60)
    median = turn_pages(page)
    print(f"        the next hundred took {median:.0f} ms (median of 5)")
    assert page.run("document.querySelectorAll('tbody tr').length") == 100


def turn_pages(page):
    """Milliseconds from the press to the next rows, the middle one of five."""
    times = [page.run("""(async () => {
        const next = [...document.querySelectorAll('.pager a')].pop(), first = document.querySelector('tbody').innerText, begun = performance.now();
        next.click();
        while (document.querySelector('.loading') || (document.querySelector('tbody')?.innerText ?? first) == first) await new Promise(requestAnimationFrame);
        return performance.now() - begun; })()""") for _ in range(5)]
    return sorted(times)[2]
