"""Backups, member failures and long lists."""

import base64
import json
import pathlib
import signal
import tempfile

import crowd
import looks
from browser import Browser
from desk import Desk
from flow import flow
from members import Cluster, until
from samples import mint

BANNER_COLOR = "getComputedStyle(document.querySelector('.banner')).backgroundColor"
LINKED_MEMBERS = "[...document.querySelectorAll('a[href^=https]')].map(link => link.innerText).sort()"


@flow("a backup is downloaded and can be decrypted with its passphrase", long=True)
def backup(desk, cluster):
    page = desk.admin("members")
    with tempfile.TemporaryDirectory() as folder:
        desk.browser.send("Browser.setDownloadBehavior", behavior="allow", downloadPath=folder, browserContextId=page.context)
        page.open_dialog("Download backup")
        page.submit("Download", {"Passphrase": "correct horse"})
        saved = until("the file is saved", lambda: list(pathlib.Path(folder).glob("credence-*.snapshot")))[0]
        (pathlib.Path(folder) / "passphrase").write_text("correct horse\n")
        cluster.members[0].command("snapshot", "inspect", "--passphrase-file", f"{folder}/passphrase", str(saved))


@flow("the configured role of a member is changed", long=True)
def member_role(desk, cluster):
    page = desk.admin("members/m2")
    for role in ("Voter", "Automatic"):
        page.open_dialog("Change role")
        page.choose("Role", role)
        page.submit("Save")
        assert cluster.members[0].get("/1.0/cluster/members/m2")["role"] == role.lower()


@flow("an outage looks different from an expiring certificate, and does not link to the members that are down", long=True, may_fail=True)
def outage(desk, cluster):
    cluster.members[0].command("trust", "issue", "--name", "soon", "--admin", "--expires-in", "2d", "--out", str(cluster.folder / "soon"))
    page, other_page = desk.admin(), desk.admin("keys")
    page.sees("Certificate soon expires")
    warning_color = page.run(BANNER_COLOR)
    try:
        for member in cluster.members[1:]:
            member.signal(signal.SIGSTOP)
        page.sees("Outage: the cluster has lost its quorum")
        page.sees("m1 rejects all tokens")
        assert page.run(BANNER_COLOR) != warning_color and "Certificate soon expires" not in page.text()
        for tab in (page, other_page):
            tab.until("the status bar warns and links to no member", f"document.querySelector('#top').matches('.bad') && !{LINKED_MEMBERS}.length")
        for width in (390, 1280):
            page.look(width)
            looks.check(page, f"an outage at {width} px")
    finally:
        for member in cluster.members[1:]:
            member.signal(signal.SIGCONT)
    page.sees("Certificate soon expires")


@flow("voters that are online but cannot write are reported as an outage")
def cannot_store(desk, cluster):
    status = cluster.members[0].get("/1.0/cluster/status")
    page = desk.admin("settings")

    def assess(quorum, alarm="few-voters"):
        findings = [{"check": check, "outcome": outcome, "alarm": alarm, "detail": "a detail", "advice": "some advice"} for check, outcome in (("ready", "ok"), ("leader", "ok"), ("quorum", quorum))]
        return page.run(f"""import(document.querySelector('script').src.replace('main.js', 'health.js'))
            .then(({{ assessHealth }}) => assessHealth({json.dumps(findings)}, {json.dumps(status)}, 0))""")

    health = assess("failure")
    assert (health["level"], health["title"]) == ("outage", "Outage: the cluster cannot store changes"), health
    assert "m1 still verifies tokens, but nothing can be revoked" in health["summary"] and health["explains"] == ["quorum"], health
    assert assess("ok")["level"] != "outage"
    health = assess("failure", alarm="members-do-not-reach-each-other")
    assert (health["level"], health["summary"]) == ("warn", "A detail. Some advice."), health


@flow("when the connected member stops responding, the console links to the healthy ones", long=True, may_fail=True)
def connected_member_stops(desk, cluster):
    until("all members are ready", lambda: all(member.is_ready() for member in cluster.members))
    page = desk.admin("members")
    page.until("all members are online", "document.querySelectorAll('.badge.ok').length == 3")
    cluster.members[0].signal(signal.SIGSTOP)
    try:
        page.sees("m1 is not responding.")
        assert page.run(LINKED_MEMBERS) == ["m2", "m3"]
        assert page.run("[...document.querySelectorAll('main .change')].every(button => button.disabled)")
    finally:
        cluster.members[0].signal(signal.SIGCONT)
    page.sees("Connected to m1")


@flow("a lost member is removed and replaced by following the console's instructions", long=True, may_fail=True)
def replace_member(desk, cluster):
    page = desk.admin()
    lost = next(one for one in cluster.members[1:] if one is not cluster.leader)
    lost.stop()
    page.sees(f"{lost.name} is unreachable")
    page.sees(f"127.0.0.1:{lost.port}")
    page.open_dialog(f"Remove {lost.name}")
    page.submit("Remove", {"Type": lost.name})
    page.open_dialog("Add member")
    page.submit("Create join token", {"Name of the new member": "m4"})
    token = page.run("document.querySelector('.secret').innerText")
    page.press("Done")
    new = cluster.another("m4")
    new.start("--join", token)
    cluster.members[cluster.members.index(lost)] = new
    page.sees("3 of 3 voters are online")


@flow("a verifier joins with a token from the console", long=True)
def add_verifier(desk, cluster):
    first = cluster.members[0]
    page = desk.admin("members")
    page.open_dialog("Add member")
    page.press("Verifier")
    page.sees("cluster add --verifier")
    assert "can act as a cluster administrator" not in page.text()
    page.submit("Create join token", {"Name of the new member": "app-host"})
    token = page.run("document.querySelector('.secret').innerText")
    assert json.loads(base64.b64decode(token))["verifier"], "init would ask a verifier for an address"
    verifier = cluster.another("app-host")
    verifier.start("--join", token)
    try:
        until("the verifier is ready", verifier.is_ready)
        assert {one["name"]: one["role"] for one in first.get("/1.0/cluster/status")["members"]}["app-host"] == "verifier"
    finally:
        verifier.stop()
    first.command("cluster", "remove", "app-host", "--yes")


@flow("an incomplete audit log says so, and removing the member with the oldest entries warns")
def incomplete_audit_log(_, shared):
    with Cluster(shared.binary, options=[*shared.options, "--log-keep", "4"]) as cluster, Browser(cluster.public_key_pin()) as browser:
        for member in cluster.members[:2]:
            member.stop()
            member.start("--audit-keep", "5")
            until("all members are ready", lambda: all(one.is_ready() for one in cluster.members))
        for number in range(40):
            mint(cluster, subject="fleet", name=f"device-{number}")
        until("only m3 has the oldest entries", lambda: "Only m3" in cluster.members[0].get("/1.0/cluster/members/m3").get("removal_warning", ""))
        desk = Desk(browser, cluster)
        page = desk.admin("audit")
        page.sees("It lacks the entries 1 to")
        page.press("Verify integrity")
        page.sees("are intact")
        desk.go(page, "members/m3")
        page.open_dialog("Remove")
        page.sees("credence audit export FILE")
        assert not desk.complaints()


@flow("every page says that the cluster is a test copy")
def test_copy(_, shared):
    with Cluster(shared.binary, count=1, options=shared.options) as cluster, Browser(cluster.public_key_pin()) as browser:
        member = cluster.members[0]
        member.command("snapshot", "save", str(cluster.folder / "backup"))
        member.stop()
        member.data = cluster.folder / "copy"
        member.command("snapshot", "restore", str(cluster.folder / "backup"), "--test-copy", "--data", str(member.data), "--name", "m1",
                       "--advertise", f"127.0.0.1:{member.port}", "--keystore-passphrase-file", str(cluster.passphrase), "--yes")
        member.start()
        until("the copy is ready", member.is_ready)
        desk = Desk(browser, cluster)
        page = desk.admin("keys")
        page.sees("Connected to m1 (test copy)")
        desk.go(page, "")
        page.sees("cluster is a test copy")


@flow("long lists are shown 100 rows at a time", long=True)
def long_lists(desk, cluster):
    names = "[...document.querySelectorAll('main table')].slice(0, 1).flatMap(table => [...table.querySelectorAll('tbody th')]).map(cell => cell.innerText)"
    for number in range(130):
        mint(cluster, subject="fleet", name=f"device-{number}")
    crowd.trust(cluster, 5_000)
    page = desk.admin()
    for path, second_page_rows in (("tokens?about=fleet", 30), ("certificates?about=laptop-", 100)):
        desk.go(page, path)
        first_page = page.run(names)
        page.press("Next page")
        page.sees("First page")
        second_page = page.run(names)
        assert (len(first_page), len(second_page)) == (100, second_page_rows) and not set(first_page) & set(second_page), path
    page.sees("5,000 certificates")
    page.look(1280, 800)
    rows_in_sight = "[...document.querySelectorAll('tbody tr')].filter(row => row.getBoundingClientRect().bottom + scrollY <= innerHeight).length"
    assert page.run(rows_in_sight) >= 6, page.run(rows_in_sight)
    page.press("Expiry by week")
    page.sees("Manual renewal")
    looks.check(page, "5,000 certificates")
