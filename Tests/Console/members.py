"""Runs a cluster of real members on loopback, as child processes of the test."""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import random
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import time

READY_SECONDS = 60
# Concurrent tests can stall the disk for seconds, which would stall the members and the browser. Use memory if possible.
UNDISTURBED = "/dev/shm" if os.access("/dev/shm", os.W_OK) and shutil.disk_usage("/dev/shm").free > 2**30 else None
# These are below the ephemeral port range, where any connection could take a port before a member listens on it.
UNUSED_PORTS = random.sample(range(30_000, 32_000), 2_000)


def free_ports(count):
    """Returns ports that are currently free and were not returned before."""
    found = []
    while len(found) < count:
        port = UNUSED_PORTS.pop()
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            found.append(port)
    return found


def until(what, ask, seconds=READY_SECONDS):
    """Polls `ask` until its result is truthy, and returns the result. On timeout, fails with the description `what`."""
    deadline = time.monotonic() + seconds
    while True:
        answer = ask()
        if answer:
            return answer
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {seconds} s: {what}")
        time.sleep(0.05)


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path, timeout):
        super().__init__("localhost", timeout=timeout)
        self.path = str(path)

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class Member:
    def __init__(self, cluster, name, port, loopback_port):
        self.cluster = cluster
        self.name = name
        self.port = port
        self.loopback_port = loopback_port
        self.data = cluster.folder / name
        self.process = None

    @property
    def socket_path(self):
        return self.data / "credence.sock"

    def start(self, *options):
        log = open(self.cluster.folder / f"{self.name}.log", "ab")
        self.process = subprocess.Popen(
            [self.cluster.binary, "serve", "--data", str(self.data), "--name", self.name, "--listen", f"127.0.0.1:{self.port}",
             "--listen-loopback", str(self.loopback_port), "--keystore-passphrase-file", str(self.cluster.passphrase), *self.cluster.options, *options],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, env=self.cluster.environment)
        log.close()

    def is_ready(self):
        if self.process.poll() is not None:
            raise AssertionError(f"{self.name} ended: {(self.cluster.folder / f'{self.name}.log').read_text()[-2000:]}")
        try:
            return self.ask("GET", "/readyz", timeout=2)[0] == 200
        except OSError:
            return False

    def ask(self, method, path, body=None, timeout=30):
        """Sends a request over the Unix socket, with admin access. Returns the status, and the metadata or the error."""
        connection = UnixConnection(self.socket_path, timeout)
        try:
            text = None if body is None else json.dumps(body)
            connection.request(method, path, text, {"Content-Type": "application/json"} if body is not None else {})
            answer = connection.getresponse()
            data = answer.read()
        finally:
            connection.close()
        try:
            value = json.loads(data)
        except ValueError:
            return answer.status, data
        if isinstance(value, dict) and value.get("type") == "error":
            return answer.status, value.get("error")
        return answer.status, value.get("metadata", value) if isinstance(value, dict) else value

    def get(self, path):
        status, value = self.ask("GET", path)
        assert status == 200, f"GET {path} on {self.name}: {status} {value}"
        return value

    def post(self, path, body, wanted=(200, 201)):
        status, value = self.ask("POST", path, body)
        assert status in wanted, f"POST {path} on {self.name}: {status} {value}"
        return value

    def command(self, *words):
        """Runs the credence command against this member, and returns its output."""
        done = subprocess.run(
            [self.cluster.binary, *words], env={**self.cluster.environment, "CREDENCE_ADDRESS": f"unix:{self.socket_path}"},
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, f"credence {' '.join(words)}: {done.returncode} {done.stderr}"
        return done.stdout

    def signal(self, which):
        os.kill(self.process.pid, which)

    def stop(self):
        if self.process is None or self.process.poll() is not None:
            return
        self.signal(signal.SIGCONT)
        self.process.terminate()
        try:
            self.process.wait(20)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


class Cluster:
    """Voters m1, m2, ... in a temporary directory that is deleted on exit."""

    def __init__(self, binary, count=3, environment=None, options=()):
        self.binary = str(binary)
        self.options = options
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="credence-test-console-", dir=UNDISTURBED))
        self.environment = {**os.environ, **(environment or {})}
        self.passphrase = self.folder / "passphrase"
        self.passphrase.write_text("only for a test\n")
        self.passphrase.chmod(0o600)
        ports = free_ports(2 * count)
        self.members = [Member(self, f"m{i + 1}", ports[i], ports[count + i]) for i in range(count)]

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for member in self.members:
            member.stop()
        if not os.environ.get("CREDENCE_KEEP_TEST_DATA"):
            shutil.rmtree(self.folder, ignore_errors=True)

    def start(self):
        first, *others = self.members
        first.start("--save-token", str(self.folder / "admin.token"))
        until("m1 is ready", first.is_ready)
        for member in others:
            member.start("--join", first.command("cluster", "add", member.name).strip())
            until(f"{member.name} is ready", member.is_ready)
        until("all vote", lambda: all(one["role"] == "voter" for one in first.get("/1.0/cluster/status")["members"]))

    @property
    def admin_token(self):
        return (self.folder / "admin.token").read_text().strip()

    def another(self, name):
        port, loopback_port = free_ports(2)
        return Member(self, name, port, loopback_port)

    def member(self, name):
        return next(one for one in self.members if one.name == name)

    @property
    def leader(self):
        name = until("somebody leads", lambda: self.members[0].get("/1.0/cluster/status")["leader"])
        return self.member(name)

    def public_key_pin(self):
        return pin_of(self.members[0].port)


def pin_of(port):
    """Returns the base64 SHA-256 hash of the server's public key, which Chromium needs to trust that certificate."""
    pem = ssl.get_server_certificate(("127.0.0.1", port))
    public = subprocess.run(["openssl", "x509", "-noout", "-pubkey"], input=pem, capture_output=True, text=True, check=True).stdout
    der = subprocess.run(["openssl", "pkey", "-pubin", "-outform", "der"], input=public.encode(), capture_output=True, check=True).stdout
    return base64.b64encode(hashlib.sha256(der).digest()).decode()


def accepts(port):
    with socket.socket() as one:
        return one.connect_ex(("127.0.0.1", port)) == 0
