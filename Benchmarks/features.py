"""Times every command, every group of routes and every page of the console on one cluster, for cluster/bench.

    features.py SCALE

It runs in an empty directory, with the environment that features.sh sets. It prints each operation and its
milliseconds, separated by a tab. The binary declares what exists, and anything that is left out is an error.
"""

import json
import os
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from browser import Browser
from desk import Desk
from features_data import Member, fill
from members import pin_of

# These need a second party, a secret or a state that the benchmark lacks. Other routes of their groups are timed.
UNTIMED_PATHS = (
    "/1.0/events",
    "/1.0/cluster/join",
    "/1.0/certificates/renew",
    "/1.0/snapshot",
    "/crl/cluster-former.crl",
    "/auth/bound/",
    "/auth/certificate/",
    "/auth/envoy",
    "/oauth2/authorize",
    "/rpc/",
    "/ui/{version}",
    "/ui/sign-in",
)


@contextmanager
def timed(name: str) -> Iterator[None]:
    began = time.perf_counter()
    yield
    print(f"{name}\t{(time.perf_counter() - began) * 1000:.1f}", flush=True)


def run(line: str) -> None:
    command = ["bash", "-o", "pipefail", "-c", line]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
    if done.returncode != 0:
        sys.exit(f"`{line}` failed: {done.stderr.decode()}")


def declared_commands(command: dict[str, Any], words: tuple[str, ...] = ()) -> Iterator[str]:
    children = [child for child in command.get("subcommands", []) if child["commandName"] != "help"]
    if not children:
        yield " ".join(words)
    for child in children:
        if child.get("shouldDisplay", True):
            yield from declared_commands(child, (*words, child["commandName"]))


def time_commands() -> None:
    lines = Path(__file__).with_name("features.txt").read_text(encoding="utf-8").splitlines()
    untimed = {name for line in lines if line.startswith("- ") for name in line[2:].split(":")[0].split(", ")}
    help_text = subprocess.check_output(["credence", "--experimental-dump-help"])
    for name in set(declared_commands(json.loads(help_text)["command"])) - untimed:
        if not any(f"{line} ".startswith(f"credence {name} ") for line in lines):
            sys.exit(f"features.txt lacks `credence {name}`")
    for line in lines:
        if line.startswith("+ "):
            run(line[2:])
        elif line.startswith("credence "):
            with timed(line.split(" | ")[0]):
                run(line)


def example_paths(member: Member, subject: str) -> dict[str, str]:
    """A request for each GET route that needs a parameter."""
    member.call("POST", "/1.0/certificates", {"name": "waiting", "token": True})
    paths = {
        "/1.0/cluster/members/{name}": f"/1.0/cluster/members/{os.environ['FOLLOWER']}",
        "/1.0/projects/{name}": "/1.0/projects/plant",
        "/1.0/operations/{id}": member.call("GET", "/1.0/operations")["running"][0],
        "/statuslists/{number}": "/statuslists/0",
        "/auth/verify": "/auth/verify?audience=**",
        "/1.0/access": f"/1.0/access?of={urllib.parse.quote(subject)}",
    }
    for name in ("certificates", "authorities"):
        paths[f"/1.0/{name}/{{fingerprint}}"] = member.call("GET", f"/1.0/{name}")[0]
    fields = {
        "tokens": "id",
        "revocations": "id",
        "keys": "id",
        "clients": "client_id",
        "issuers": "name",
        "roles": "name",
    }
    for name, field in fields.items():
        value = urllib.parse.quote(member.call("GET", f"/1.0/{name}")[-1][field], safe="")
        paths[f"/1.0/{name}/{{{field.removeprefix('client_')}}}"] = f"/1.0/{name}/{value}"
    return paths


def time_routes(member: Member, subject: str) -> None:
    """The commands time the routes that change something."""
    routes = json.loads(member.send("GET", "/openapi.json"))["paths"]
    examples = example_paths(member, subject)
    requests: list[tuple[str, str, Any]] = [
        ("get", path, None)
        for path, methods in routes.items()
        if "get" in methods and not path.startswith(UNTIMED_PATHS)
    ]
    call = {"jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthVerify", "params": [member.token]}
    requests += [
        ("post", "/1.0/tokens/verify", {"token": member.token}),
        ("post", "/oauth2/introspect", f"token={member.token}"),
        ("post", "/rpc/v1", call),
    ]
    groups = {route["tags"][0] for methods in routes.values() for route in methods.values() if "tags" in route}
    if missing := groups - {routes[path][method]["tags"][0] for method, path, _ in requests}:
        sys.exit(f"no route of these groups is timed: {missing}")
    for method, path, body in requests:
        with timed(f"{method.upper()} {path}"):
            member.send(method.upper(), examples.get(path, path), body)


def time_pages(member: Member) -> None:
    with Browser(pin_of(urllib.parse.urlsplit(member.url).port)) as browser:
        desk = Desk(browser, None, f"{member.url}/ui/")
        page = desk.page("settings", token=member.token)
        links = page.run("[...document.querySelectorAll('#nav a[href^=\"#/\"]')].map(link => link.hash.slice(2))")
        if not links:
            sys.exit("the console has no navigation")
        for name in links:
            with timed(f"console page {name or 'overview'}"):
                desk.go(page, name)
        if complaints := desk.complaints():
            sys.exit("\n".join(complaints))


def main() -> None:
    run("credence cluster certificate --authority > ca.crt")
    member = Member(os.environ["URL"], os.environ["ADMIN_TOKEN"])
    subject = fill(member, int(sys.argv[1]), run)
    # The first connection may have been idle for too long.
    member = Member(member.url, member.token)
    key = member.call("GET", f"/1.0/tokens?subject={urllib.parse.quote(subject)}")[0]["id"]
    os.environ |= {"SUBJECT": subject, "KEY": key}
    time_routes(member, subject)
    time_pages(member)
    time_commands()


main()
