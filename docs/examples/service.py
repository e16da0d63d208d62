# A service that verifies each request with Credence (docs/guides/protect-your-service.md).
# It opens a connection per request. For a busy service, use an HTTP client with a connection pool.
#
#   CREDENCE_URLS=https://10.0.0.1:8443,https://10.0.0.2:8443 CREDENCE_CA=authority.crt python3 service.py
import os, ssl, sys
from collections import namedtuple
from contextlib import closing, contextmanager, suppress
from functools import lru_cache
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Event, Thread
from time import monotonic
from urllib.parse import unquote, urlencode, urlsplit

MEMBERS = [urlsplit(url.strip().rstrip("/")) for url in os.environ["CREDENCE_URLS"].split(",")]
if any(member.scheme not in ("http", "https") or not member.hostname or member.path for member in MEMBERS):
    sys.exit("each address in CREDENCE_URLS must be https://HOST:PORT or http://127.0.0.1:PORT")
CA_FILE = os.environ.get("CREDENCE_CA")
tls = ssl.create_default_context(cafile=CA_FILE)
retry_at = dict.fromkeys(MEMBERS, 0)  # When a demoted member is tried again. It is 0 for a working member.
Decision = namedtuple("Decision", "status headers valid_until member", defaults=({}, 0, None))

@lru_cache(maxsize=1)
def tls_context(pem):
    return ssl.create_default_context(cadata=pem)

def connect(member, timeout):
    global tls
    if member.scheme == "http":  # A local verifier.
        return HTTPConnection(member.netloc, timeout=timeout)
    # Follow a CA rotation. While the file is being replaced, keep the previous CAs.
    with suppress(OSError):
        if CA_FILE and (pem := Path(CA_FILE).read_text("ascii", "ignore")):
            tls = tls_context(pem)
    return HTTPSConnection(member.netloc, timeout=timeout, context=tls)

def ask(member, authorization, scope, timeout):
    """Returns one member's decision, or raises an exception."""
    sent = monotonic()
    with closing(connect(member, timeout)) as connection:
        query = urlencode({"scope": scope, "audience": "api.example"})
        connection.request("GET", f"/auth/verify?{query}", headers={"Authorization": authorization or ""})
        response = connection.getresponse()
    status, headers = response.status, response.headers
    accepted = status == 200 and headers["X-Auth-Subject"]
    rejected = status in (401, 403) and not headers["Credence-Stale"]
    if not headers["Credence-Member"] or not (accepted or rejected):
        raise HTTPException(f"HTTP {status} is not the decision of a member")
    valid_for = headers["Credence-Valid-For"] or ""
    return Decision(status, headers, sent + (int(valid_for) / 1000 if valid_for.isdecimal() else 0), member)

def in_order():
    """Returns the members in order of preference, with the demoted ones last."""
    now = monotonic()
    order = sorted(MEMBERS, key=lambda member: retry_at[member] if retry_at[member] > now else 0)
    if 0 < retry_at[order[0]] <= now:
        retry_at[order[0]] = now + 30  # Only this request tries the member again.
    return order

def verify(authorization, scope, valid_beyond=0):
    """Returns a decision with the status 200, 401, 403 or 503.

    If an acceptance is stale or ends before `valid_beyond`, the other members are asked for a better one."""
    best = Decision(503)
    for member in in_order():
        try:
            decision = ask(member, authorization, scope, 0.25 if best.member and retry_at[member] else 1)
        except (OSError, HTTPException, ValueError) as error:
            # The text of a ValueError can contain the token.
            print(f"{member.netloc}: {'invalid header' if type(error) is ValueError else error}", flush=True)
        else:
            if decision.status != 200 or (decision.valid_until > valid_beyond and not decision.headers["Warning"]):
                best = decision
                break
            best = max(best, decision, key=lambda candidate: candidate.valid_until)
        retry_at[member] = monotonic() + 30
    if best.member:
        retry_at[best.member] = 0
    return best

@contextmanager
def while_valid(authorization, scope, valid_until):
    """Yields an event that is set when the token is rejected, or when its last acceptance lapses."""
    ended = Event()

    def renew():
        nonlocal valid_until
        while not ended.wait(min(1, max(0.1, (valid_until - monotonic()) / 3))):
            decision = verify(authorization, scope, valid_until + 0.05)
            if decision.status in (401, 403):
                ended.set()
            elif decision.status == 200:
                valid_until = max(valid_until, decision.valid_until)

    def lapse():  # This has its own thread, because a renewal can hang.
        while monotonic() < valid_until and not ended.wait(valid_until - monotonic()):
            pass
        ended.set()

    for task in (renew, lapse):
        Thread(target=task, daemon=True).start()
    try:
        yield ended
    finally:
        ended.set()

class Orders(BaseHTTPRequestHandler):
    def do_GET(self):
        authorization, is_stream = self.headers["Authorization"], self.path == "/events"
        status, headers, valid_until, _ = verify(authorization, "orders:read", monotonic() + 0.5 if is_stream else 0)
        if is_stream and status == 200 and valid_until <= monotonic():
            status = 503
        self.send_response(status)
        self.send_header("Content-Type", "text/event-stream" if is_stream else "text/plain; charset=utf-8")
        if "WWW-Authenticate" in headers:
            self.send_header("WWW-Authenticate", headers["WWW-Authenticate"])
        self.end_headers()
        if status == 200 and is_stream:
            with while_valid(authorization, "orders:read", valid_until) as ended, suppress(ConnectionError):
                while not ended.is_set():
                    self.wfile.write(b"data: tick\n\n")
                    ended.wait(0.2)
        elif status == 200:
            self.wfile.write(f"Hello, {unquote(headers['X-Auth-Subject'])}\n".encode())

ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", 9000))), Orders).serve_forever()
