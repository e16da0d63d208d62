"""Counts the instructions that the members of a cluster execute for each operation, for cluster/bench.

    instructions.py DIRECTORY PORT LOOPBACK-PORT CREDENTIALS-FILE PID...

The members run under callgrind, which writes their profiles to DIRECTORY. The ports and the first PID belong to the
leader. Each line of the output has an operation and its count in thousands, separated by a tab.
"""

import http.client
import json
import os
import re
import secrets
import signal
import ssl
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

# A member stores its state and indexes its audit log after it has responded. That work belongs to the operation.
SETTLE_SECONDS = 3
IDLE_SECONDS = 5
TIMEOUT_SECONDS = 120
# Requests are sent in bursts, one on each connection. Callgrind slows a member down, so work that a timer triggers
# would otherwise take a share of each request that depends on the machine's speed.
CONNECTIONS = 64
READ_BURSTS = 100
WRITE_BURSTS = 12
GRANT = {"scopes": ["orders:read"], "audience": "api.example"}
PROJECT_QUERY = "?project=plant"


class Profiler:
    def __init__(self, directory: Path, pids: list[str]) -> None:
        self.directory = directory
        self.pids = pids
        self.idle_rate = 0.0

    def send(self, command: str) -> None:
        # Without ptrace, a member handles the command the next time that one of its timers fires.
        for pid in self.pids:
            vgdb = ["vgdb", f"--pid={pid}", f"--vgdb-prefix={self.directory}/vgdb", "--max-invoke-ms=0", command]
            result = subprocess.run(vgdb, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
            if result.returncode != 0:
                sys.exit(f"vgdb could not send {command} to process {pid}: {result.stderr}")

    def collect(self, name: str) -> int:
        """Returns the instructions of all members since their counters were cleared."""
        self.send("dump")
        total = 0
        for number, pid in enumerate(self.pids, 1):
            (dump,) = self.directory.glob(f"{pid}.*")
            total += int(re.search(rb"^summary: (\d+)", dump.read_bytes(), re.MULTILINE)[1])
            dump.replace(self.directory / f"{name.replace(' ', '-')}.member{number}")
        return total

    def run(self, name: str, work: Callable[[], None]) -> tuple[int, float]:
        self.send("zero")
        began = time.monotonic()
        work()
        time.sleep(SETTLE_SECONDS)
        seconds = time.monotonic() - began
        return self.collect(name), seconds

    def measure_idle_rate(self) -> None:
        time.sleep(SETTLE_SECONDS)
        instructions, seconds = self.run("idle", lambda: time.sleep(IDLE_SECONDS))
        self.idle_rate = instructions / seconds

    def count(self, name: str, work: Callable[[], None]) -> float:
        """Returns the instructions of the work, without those that the members execute when they are idle."""
        instructions, seconds = self.run(name, work)
        return instructions - self.idle_rate * seconds


class Credentials(NamedTuple):
    admin_token: str
    # A JWT that a client has signed with the key of its trusted certificate.
    client_token: str
    # The certificates are values of the Client-Cert header. One is trusted individually, and a CA issued the other.
    trusted_certificate: str
    issued_certificate: str


class Request(NamedTuple):
    path: str
    headers: dict[str, str]
    body: dict | None = None


class Leader:
    """Each operation sends one burst, and checks the responses. Its argument is the number of the burst."""

    def __init__(self, pid: int, port: int, loopback_port: int, credentials: Credentials) -> None:
        unverified = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        unverified.check_hostname = False
        unverified.verify_mode = ssl.CERT_NONE
        self.pid = pid
        self.tls = [
            http.client.HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS, context=unverified)
            for _ in range(CONNECTIONS)
        ]
        self.loopback = [
            http.client.HTTPConnection("127.0.0.1", loopback_port, timeout=TIMEOUT_SECONDS) for _ in range(CONNECTIONS)
        ]
        self.admin_headers = {"Authorization": f"Bearer {credentials.admin_token}", "Content-Type": "application/json"}
        self.key_ids: dict[int, list[str]] = {}
        key = {"api_key": True, "name": "verified", "subject": "verified", **GRANT}
        issued = self.post([("tokens", {"subject": "verified", **GRANT}), ("tokens", key)])
        self.token = issued[0]["token"]
        self.key = issued[1]["token"]

    def send(self, connections: list[http.client.HTTPConnection], requests: list[Request]) -> list[bytes]:
        used = connections[: len(requests)]
        for connection in used:
            # A member soon closes a new connection on which no request arrives.
            if connection.sock is None:
                connection.request("GET", "/readyz")
                successful_body(connection, "/readyz")
        # The leader is suspended, so that it finds all requests at once.
        os.kill(self.pid, signal.SIGSTOP)
        try:
            for connection, request in zip(used, requests, strict=True):
                if request.body is None:
                    connection.request("GET", request.path, headers=request.headers)
                else:
                    connection.request("POST", request.path, json.dumps(request.body).encode(), request.headers)
        finally:
            os.kill(self.pid, signal.SIGCONT)
        return [successful_body(connection, request.path) for connection, request in zip(used, requests, strict=True)]

    def post(self, calls: list[tuple[str, dict]]) -> list[dict]:
        requests = [Request(f"/1.0/{route}", self.admin_headers, body) for route, body in calls]
        return [json.loads(body)["metadata"] for body in self.send(self.tls, requests)]

    def verify(self, credential: str, query: str = "?scope=orders:read&audience=api.example") -> None:
        path = f"/auth/verify{query}"
        self.send(self.tls, [Request(path, {"Authorization": f"Bearer {credential}"})] * CONNECTIONS)

    def verify_certificate(self, certificate: str) -> None:
        request = Request(f"/auth/certificate/client-cert{PROJECT_QUERY}", {"Client-Cert": certificate})
        self.send(self.loopback, [request] * CONNECTIONS)

    def issue(self, burst: int) -> None:
        tokens = self.post([("tokens", {"subject": one, "expires_in": 3600, **GRANT}) for one in subjects(burst)])
        assert len({token["token"] for token in tokens}) == CONNECTIONS

    def revoke(self, _: int) -> None:
        self.post([("revocations", {"token_id": secrets.token_urlsafe(16)}) for _ in range(CONNECTIONS)])

    def create_key(self, burst: int) -> None:
        key = {"api_key": True, "name": "production", **GRANT}
        keys = self.post([("tokens", {"subject": one, **key}) for one in subjects(burst)])
        self.key_ids[burst] = [key["id"] for key in keys]

    def rotate_key(self, burst: int) -> None:
        keys = self.post([(f"tokens/{key_id}/rotate", {}) for key_id in self.key_ids[burst]])
        assert len({key["token"] for key in keys}) == CONNECTIONS

    def suspend_and_resume(self, burst: int) -> None:
        for route in ("subjects/suspend", "subjects/resume"):
            self.post([(route, {"subject": one}) for one in subjects(burst)])


def subjects(burst: int) -> list[str]:
    return [f"customer/{burst}-{number}" for number in range(CONNECTIONS)]


def successful_body(connection: http.client.HTTPConnection, path: str) -> bytes:
    response = connection.getresponse()
    body = response.read()
    if response.status >= 300:
        sys.exit(f"{path} failed with {response.status}: {body.decode()}")
    return body


def measure(profiler: Profiler, name: str, operation: Callable[[int], None], bursts: int) -> None:
    def work() -> None:
        for burst in range(1, bursts + 1):
            operation(burst)

    # The first burst is not counted. It opens the connections, and fills the caches.
    operation(0)
    time.sleep(SETTLE_SECONDS)
    print(f"{name}\t{profiler.count(name, work) / (bursts * CONNECTIONS) / 1000:.1f}", flush=True)


def main() -> None:
    directory, port, loopback_port, credentials_file, *pids = sys.argv[1:]
    credentials = Credentials(**json.loads(Path(credentials_file).read_text()))
    leader = Leader(int(pids[0]), int(port), int(loopback_port), credentials)
    profiler = Profiler(Path(directory), pids)
    profiler.measure_idle_rate()
    operations = [
        ("verify a token", lambda _: leader.verify(leader.token), READ_BURSTS),
        ("verify a client-signed token", lambda _: leader.verify(credentials.client_token, PROJECT_QUERY), READ_BURSTS),
        ("verify a key", lambda _: leader.verify(leader.key), READ_BURSTS),
        ("issue a token", leader.issue, WRITE_BURSTS),
        ("revoke a token", leader.revoke, WRITE_BURSTS),
        ("create a key", leader.create_key, WRITE_BURSTS),
        ("rotate a key", leader.rotate_key, WRITE_BURSTS),
        ("suspend and resume a subject", leader.suspend_and_resume, WRITE_BURSTS),
        # These are last, because the member closes the TLS connections when they are idle for too long.
        ("verify a certificate", lambda _: leader.verify_certificate(credentials.trusted_certificate), READ_BURSTS),
        ("verify a CA client", lambda _: leader.verify_certificate(credentials.issued_certificate), READ_BURSTS),
    ]
    for name, operation, bursts in operations:
        measure(profiler, name, operation, bursts)


if __name__ == "__main__":
    main()
