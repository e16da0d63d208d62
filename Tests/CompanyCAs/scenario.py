"""The operator's commands and the checks that all scenarios share."""

import http.client
import ssl
import subprocess
import tempfile
import unittest
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

from generated import GeneratedCA, Identity
from members import Cluster, Member, until
from web_server import WebServer

# This limit only ends a test that hangs.
SECONDS_TO_WAIT = 120


class Scenario(unittest.TestCase):
    """Each test trusts its own CA under the name `self.name`, and removes it at the end."""

    cluster: Cluster
    cluster_ca: str
    # The members find this CA in the system's trust store.
    system_ca: GeneratedCA
    # A command that runs the CLI, such as one that limits its resources.
    launcher: tuple[str, ...] = ()

    def setUp(self) -> None:
        self.name = self.id().rpartition(".test_")[2][:60]
        self.directory = Path(tempfile.mkdtemp(dir=Path.home()))
        self.warnings: list[str] = []

    def run(self, result: unittest.TestResult | None = None) -> unittest.TestResult | None:
        try:
            return super().run(result)
        except KeyboardInterrupt:
            # unittest would leave the CA's server running.
            self.doCleanups()
            raise

    def tearDown(self) -> None:
        # This precedes the cleanups, so that the leader never fetches from a port that has been released.
        for record in self.authorities(self.cluster.leader).values():
            self.authority("remove", "--force", record["fingerprint"])

    def unique(self, subject: str) -> str:
        """The cluster remembers a removed CA, and would treat the next one with that subject as its successor."""
        return f"{subject} {self.directory.name}"

    def web_server(self, identity: Identity | None = None) -> WebServer:
        server = WebServer(identity)
        self.addCleanup(server.stop)
        return server

    def write(self, name: str, content: bytes) -> Path:
        file = self.directory / name
        file.write_bytes(content)
        return file

    def authority(self, *arguments: str | Path, exit_code: int = 0) -> str:
        return self.credence("authority", *arguments, exit_code=exit_code)

    def credence(self, *arguments: str | Path, exit_code: int = 0) -> str:
        """Runs a command on a follower, and returns its messages."""
        done = self.run_on_follower(*arguments)
        self.assertEqual(done.returncode, exit_code, f"{arguments[:2]}: {done.stderr!r}")
        self.warnings += [line for line in done.stderr.splitlines() if line.startswith("WARNING")]
        # The name of the test must not satisfy a check of the message.
        return done.stderr.replace(self.name, "NAME")

    def run_on_follower(self, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
        leader = self.cluster.leader
        follower = next(member for member in self.cluster.members if member is not leader)
        return subprocess.run(
            [*self.launcher, self.cluster.binary, *arguments, "--address", f"unix:{follower.socket_path}"],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=SECONDS_TO_WAIT,
        )

    def expect_no_warning(self) -> None:
        """No command has printed one, and the doctor has none about a CA."""
        self.authority("list")
        self.assertEqual(self.warnings, [])
        findings = self.run_on_follower("doctor", "--format", "csv").stdout.splitlines()
        about_cas = [line for line in findings if line.startswith(('"trusted CA ', '"CRL of '))]
        self.assertTrue(about_cas, findings)
        self.assertEqual([line for line in about_cas if ",warning," in line or ",failure," in line], [])

    def trust(self, certificate: Path, *options: str | Path, exit_code: int = 0) -> str:
        return self.authority("add", certificate, "--name", self.name, "--restricted", *options, exit_code=exit_code)

    def edit(self, *options: str | Path, exit_code: int = 0) -> str:
        return self.authority("edit", self.name, *options, exit_code=exit_code)

    def fetch_crl(self, exit_code: int = 0) -> str:
        return self.authority("fetch-crl", self.name, exit_code=exit_code)

    def import_crl(self, content: bytes, *options: str, exit_code: int = 0) -> str:
        file = self.write("imported.crl", content)
        return self.authority("import-crl", self.name, file, *options, exit_code=exit_code)

    def authorities(self, member: Member) -> dict[str, Any]:
        def read() -> tuple[int, Any] | None:
            status, body = member.ask("GET", "/1.0/authorities?recursion=1&consistency=linearizable")
            return None if status == 503 else (status, body)

        status, records = self.wait_until(f"{member.name} responds", read)
        self.assertEqual(status, 200, records)
        return {record["name"]: record for record in records}

    def record(self, member: Member | None = None) -> dict[str, Any]:
        return self.authorities(member or self.cluster.leader)[self.name]

    def wait_until(self, description: str, condition: Callable[[], Any]) -> Any:
        return until(description, condition, SECONDS_TO_WAIT)

    def wait_for_revocation(self, client: Identity) -> None:
        self.wait_until("the leader fetches the CRL", lambda: self.connect(self.cluster.leader, client) == 403)

    def wait_for_first_scheduled_fetch(self) -> None:
        def has_succeeded() -> bool:
            fetch = self.record()["crl_fetch"]
            return fetch is not None and fetch["succeeded_at"] is not None

        self.wait_until("the leader fetches the CRL", has_succeeded)

    def expect_status(self, status: str) -> None:
        for member in self.cluster.members:
            record = self.record(member)
            self.assertEqual(record["crl_status"], status, f"{member.name}: {record['problems']}")

    def expect_accepted(self, *clients: Identity) -> None:
        self.expect_everywhere(200, clients)

    def expect_revoked(self, *clients: Identity) -> None:
        self.expect_everywhere(403, clients)

    def expect_locked_out(self, client: Identity, problem: str) -> None:
        """The client is rejected with all others of its CA, which reports that kind of problem."""
        for member in self.cluster.members:
            record = self.record(member)
            self.assertFalse(record["accepts_clients"], member.name)
            self.assertIn(problem, [found["kind"] for found in record["problems"]])
            self.assertEqual(self.connect(member, client), 403, member.name)

    def expect_everywhere(self, status: int, clients: tuple[Identity, ...]) -> None:
        for member in self.cluster.members:
            # After this linearizable read, the member has applied every acknowledged change.
            record = self.record(member)
            # A client is not told why it is rejected, so a lockout of the whole CA would look like a revocation.
            self.assertTrue(record["accepts_clients"], f"{member.name}: {record['problems']}")
            for client in clients:
                self.assertEqual(self.connect(member, client), status, f"{client.certificate.stem} on {member.name}")

    def get(self, member: Member, path: str, headers: dict[str, str]) -> http.client.HTTPResponse:
        context = ssl.create_default_context(cadata=self.cluster_ca)
        connection = http.client.HTTPSConnection("127.0.0.1", member.port, context=context, timeout=SECONDS_TO_WAIT)
        with closing(connection):
            connection.request("GET", path, headers=headers)
            return connection.getresponse()

    def connect(self, member: Member, client: Identity) -> int:
        """Returns the status of a request with mTLS. It retries 503, which means that the member cannot decide yet."""
        context = ssl.create_default_context(cadata=self.cluster_ca)
        context.load_cert_chain(client.certificate, client.key)

        def request() -> int | None:
            connection = http.client.HTTPSConnection("127.0.0.1", member.port, context=context, timeout=SECONDS_TO_WAIT)
            with closing(connection):
                connection.request("GET", "/1.0/certificates")
                status = connection.getresponse().status
            return None if status == 503 else status

        return self.wait_until(f"{member.name} responds", request)


class GeneratedScenario(Scenario):
    """Starts with a generated CA that is not trusted yet, two of its clients and a web server."""

    def setUp(self) -> None:
        super().setUp()
        self.ca = GeneratedCA(self.directory, self.unique("Issuing CA"))
        self.laptop = self.ca.client("laptop")
        self.phone = self.ca.client("phone")
        self.web = self.web_server()
