"""Runs an example service against scripted members on loopback, and prints each scenario in which it misbehaves.

usage: service_scenarios.py PORT COMMAND...

The service listens on PORT. The examples in all four languages must pass the same table.
"""
import contextlib
import http.client
import http.server
import os
import pathlib
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

PORT, COMMAND = int(sys.argv[1]), sys.argv[2:]
TOKEN = "acme_SECRET"
PATIENCE = 60
MEMBER = {"Credence-Member": "m"}
IDENTITY = {
    "X-Auth-Subject": "customer/42", "X-Auth-Scopes": "orders:read", "X-Auth-Method": "cluster", "X-Auth-Token-Id": "t1",
    "X-Auth-Projects": "", "X-Auth-Claims": "{}",
}


# A behavior returns the status and the headers of a response. Without a result, the member closes the connection.

def reply(status, headers):
    return lambda member: (status, headers)


def accepts(valid_for="5000", **more):
    stated = {} if valid_for is None else {"Credence-Valid-For": valid_for}
    return reply(200, MEMBER | IDENTITY | stated | {name.replace("_", "-"): value for name, value in more.items()})


def frozen(member):
    member.closed.wait()


def disconnects(member):
    return None


def redirects(member):
    return ACCEPTS(member) if member.path == "/login" else (302, {"Location": "/login"})


def partitioned(member):
    """Accepts until five seconds after its first request, as a member does that has lost its leader."""
    remaining = int((member.first_call + 5 - time.monotonic()) * 1000)
    return accepts(str(remaining))(member) if remaining > 0 else UNAVAILABLE(member)


def slow(member):
    """The acceptance has lapsed when it arrives."""
    member.closed.wait(0.5)
    return accepts("400")(member)


ACCEPTS = accepts()
REJECTS = reply(401, MEMBER | {"WWW-Authenticate": "Bearer"})
UNAVAILABLE = reply(503, MEMBER)
STALE = accepts("0", Warning='110 - "member_stale"')


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        member = self.server
        member.path, member.calls = self.path, member.calls + 1
        member.first_call = member.first_call or time.monotonic()
        known = self.path.startswith(("/auth/verify?", "/login")) and self.requestline.split()[1] == self.path
        if response := member.behavior(member) if known else (404, MEMBER):
            self.send_response(response[0])
            for name, value in (response[1] | {"Content-Length": "0", "Connection": "close"}).items():
                self.send_header(name, value)
            self.end_headers()

    def log_message(self, *arguments):
        pass


class Member(http.server.ThreadingHTTPServer):
    def __init__(self, behavior, certificate):
        super().__init__(("127.0.0.1", 0), Handler)
        self.behavior, self.certificate = behavior, certificate
        self.calls, self.first_call, self.closed = 0, None, threading.Event()
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def finish_request(self, request, address):
        with self.certificate.tls.wrap_socket(request, server_side=True) if self.certificate else request as connection:
            super().finish_request(connection, address)

    def handle_error(self, request, address):
        pass

    def __exit__(self, *error):
        self.closed.set()
        self.shutdown()
        self.server_close()


class Certificate:
    """A server certificate for 127.0.0.1 with its own CA."""

    def __init__(self, key="ec -pkeyopt ec_paramgen_curve:P-256"):
        with tempfile.TemporaryDirectory() as directory:
            for arguments in (
                "-subj /CN=authority -keyout ca.key -out ca.crt -addext keyUsage=keyCertSign",
                "-subj /CN=member -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key"
                " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE",
            ):
                command = f"openssl req -x509 -nodes -newkey {key} {arguments}"
                subprocess.run(command.split(), cwd=directory, check=True, capture_output=True)
            self.authority = pathlib.Path(directory, "ca.crt").read_text()
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(f"{directory}/tls.crt", f"{directory}/tls.key")


def expect(condition, message):
    if not condition:
        raise AssertionError(message)


def eventually(what, condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        expect(time.monotonic() < deadline, f"this never happened: {what}")
        time.sleep(0.05)


class Service(contextlib.ExitStack):
    def __init__(self, *behaviors, certificate=None, suffix=""):
        super().__init__()
        self.members = [self.enter_context(Member(behavior, certificate)) for behavior in behaviors]
        directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.ca_file, self.log = directory / "ca.crt", directory / "log"
        environment = {"PORT": str(PORT), "CREDENCE_URLS": ",".join(member.url + suffix for member in self.members)}
        if certificate:
            self.ca_file.write_text(certificate.authority)
            environment["CREDENCE_CA"] = str(self.ca_file)
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                COMMAND, env=os.environ | environment | {"SWIFT_BACKTRACE": "enable=no"}, stdout=log, stderr=log)
        self.callback(self.stop)
        eventually("the service listens or exits", lambda: self.process.poll() is not None or self.listens())

    def stop(self):
        self.process.kill()
        self.process.wait()
        expect("SECRET" not in self.log.read_text(), "the log contains the token")

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", PORT)) == 0

    def get(self, path="/", token=TOKEN, timeout=PATIENCE):
        connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=timeout)
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(connection.close)
            connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
            response = connection.getresponse()
            self.push(cleanup.pop_all())
        return response

    def expect_status(self, status):
        """A busy machine can make an attempt time out, so an unexpected 503 is retried."""
        def responds():
            found = self.get().status
            expect(found in (status, 503), f"expected {status}, but got {found}")
            return found == status
        eventually(f"the service responds with {status}", responds)

    def events(self):
        """Yields once for each event, until the stream ends."""
        deadline = time.monotonic() + PATIENCE
        with contextlib.suppress(http.client.HTTPException, ConnectionError):
            for line in self.get("/events"):
                expect(time.monotonic() < deadline, "the stream is still open")
                if line.startswith(b"data:"):
                    yield True


# Each function checks one kind of scenario.

def decides(status, *behaviors, **options):
    with Service(*behaviors, **options) as service:
        service.expect_status(status)


def is_no_decision(behavior):
    with Service(behavior, UNAVAILABLE) as service:
        expect(service.get(token=None).status in (401, 503), "a request without a token was admitted")
        service.expect_status(503)
        expect(str(service.members[0].server_port) in service.log.read_text(), "the log does not name the member")
        service.members[1].behavior = ACCEPTS
        service.expect_status(200)


def signs_with(key):
    decides(200, ACCEPTS, certificate=Certificate(key))


def refuses_to_start(suffix):
    with Service(ACCEPTS, suffix=suffix) as service:
        expect(service.process.poll() not in (None, 0), "the service started")


def leaves_a_frozen_member():
    with Service(frozen, ACCEPTS) as service:
        def responds_in_time():
            connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=0.7)
            with contextlib.closing(connection), contextlib.suppress(TimeoutError):
                connection.request("GET", "/", headers={"Authorization": f"Bearer {TOKEN}"})
                return connection.getresponse().status == 200
        eventually("a caller with a short deadline is served", responds_in_time)


def returns_to_the_first_member():
    with Service(UNAVAILABLE, ACCEPTS) as service:
        service.expect_status(200)
        service.members[0].behavior = REJECTS
        eventually("the first member is asked again", lambda: service.get().status == 401)
        service.expect_status(401)


def follows_a_ca_rotation():
    old, new = Certificate(), Certificate()
    with Service(ACCEPTS, certificate=old) as service:
        service.expect_status(200)
        service.ca_file.write_text("")
        service.members[0].certificate = new
        service.expect_status(503)
        service.members[0].certificate = old
        service.expect_status(200)
        service.ca_file.write_text(old.authority + new.authority)
        service.members[0].certificate = new
        service.expect_status(200)
        service.ca_file.write_text(new.authority)
        service.members[0].certificate = old
        eventually("the removed CA is no longer trusted", lambda: service.get().status == 503)


def stream_ends(first, later):
    with Service(first) as service:
        events = service.events()
        expect(next(events, False), "the stream did not start")
        service.members[0].behavior = later
        list(events)


def stream_never_starts(behavior):
    with Service(behavior) as service:
        expect(not next(service.events(), False), "the stream delivered an event")


def stream_survives(later):
    with Service(ACCEPTS, ACCEPTS) as service:
        events = service.events()
        expect(next(events, False), "the stream did not start")
        service.members[0].behavior = later
        # Events are at least 200 ms apart, so these outlast the first member's last acceptance.
        expect(all(next(events, False) for _ in range(32)), "the stream ended")


SCENARIOS = [
    ("a member accepts", decides, 200, ACCEPTS),
    ("a rejection is final", decides, 401, REJECTS, ACCEPTS),
    ("a fresh rejection overrides a stale acceptance", decides, 401, STALE, REJECTS),
    ("only a stale member responds", decides, 200, STALE, UNAVAILABLE),
    ("the address ends with a slash", lambda: decides(200, ACCEPTS, suffix="/")),
    ("the address has a path", refuses_to_start, "/credence"),
    ("another program responds with 200", is_no_decision, reply(200, {})),
    ("another program responds with 401", is_no_decision, reply(401, {})),
    ("a 200 has no subject", is_no_decision, reply(200, MEMBER)),
    ("a proxy redirects to a login page", is_no_decision, redirects),
    ("a stale member rejects", is_no_decision, reply(401, MEMBER | {"Credence-Stale": "true"})),
    ("a member cannot decide", is_no_decision, UNAVAILABLE),
    ("a member disconnects", is_no_decision, disconnects),
    ("a member is frozen, and callers are impatient", leaves_a_frozen_member),
    ("the preferred member recovers", returns_to_the_first_member),
    ("the CA is rotated", follows_a_ca_rotation),
    ("the server certificate uses Ed25519", signs_with, "ed25519"),
    ("the server certificate uses P-521", signs_with, "ec -pkeyopt ec_paramgen_curve:P-521"),
    ("a stream's token is revoked", stream_ends, accepts("600000"), REJECTS),
    ("a stream's only member freezes", stream_ends, accepts("2000"), frozen),
    ("a stream's only member becomes stale", stream_ends, accepts("2000"), STALE),
    ("a stream's member states no time", stream_never_starts, accepts(None)),
    ("a stream's member states an invalid time", stream_never_starts, accepts("soon", Credence_Age="0")),
    ("a stream's acceptance arrives late", stream_never_starts, slow),
    ("one of a stream's members freezes", stream_survives, frozen),
    ("one of a stream's members is partitioned", stream_survives, partitioned),
]

failures = 0
for name, check, *arguments in SCENARIOS:
    try:
        check(*arguments)
    except (AssertionError, OSError, http.client.HTTPException) as error:
        failures += 1
        print(f"{name}: {error!r}", flush=True)
print(f"{len(SCENARIOS) - failures} of {len(SCENARIOS)} scenarios passed.")
sys.exit(1 if failures else 0)
