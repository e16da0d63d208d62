# A service that verifies each request with Credence (docs/guides/protect-your-service.md).
# It opens a connection per request. For a busy service, use an HTTP client with a connection pool.
#
#   CREDENCE_URLS=https://10.0.0.1:8443,https://10.0.0.2:8443 CREDENCE_CA=ca.crt python3 service.py
import os, ssl
from contextlib import closing
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, urlencode, urlsplit

MEMBERS = [urlsplit(url) for url in os.environ["CREDENCE_URLS"].split(",")]
TLS = ssl.create_default_context(cafile=os.environ.get("CREDENCE_CA"))
preferred = 0  # The member that responded last.

def connect(member):
    if member.scheme == "http":  # A local verifier.
        return HTTPConnection(member.netloc, timeout=1)
    return HTTPSConnection(member.netloc, timeout=1, context=TLS)

def verify(authorization, scope):
    """Returns the status (200, 401, 403 or 503) and the response headers."""
    global preferred
    path = "/auth/verify?" + urlencode({"scope": scope, "audience": "reports.example"})
    headers = {"Authorization": authorization} if authorization else {}
    first = preferred
    for attempt in range(len(MEMBERS)):
        index = (first + attempt) % len(MEMBERS)
        try:
            with closing(connect(MEMBERS[index])) as connection:
                connection.request("GET", path, headers=headers)
                response = connection.getresponse()
        except (OSError, HTTPException) as error:
            print(f"{MEMBERS[index].netloc}: {error}", flush=True)
            continue
        if response.status in (200, 401, 403):
            preferred = index
            return response.status, response.headers
    return 503, {}

class Reports(BaseHTTPRequestHandler):
    def do_GET(self):
        status, headers = verify(self.headers["Authorization"], "reports")
        self.send_response(status)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        if "WWW-Authenticate" in headers:
            self.send_header("WWW-Authenticate", headers["WWW-Authenticate"])
        self.end_headers()
        if status == 200:
            self.wfile.write(f"Hello, {unquote(headers['X-Auth-Subject'])}\n".encode())

ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", 9000))), Reports).serve_forever()
