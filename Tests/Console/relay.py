"""A proxy between the browser and a member that corrupts selected responses after the member has handled the request."""

import http.client
import http.server
import ssl
import subprocess
import threading

BREAKS_OFF, SOMEBODY_ELSE, GATEWAY_TIMEOUT = "half of the body", "a page of its own, with 200", "504"


def certificate(folder):
    """Generates a key and a certificate for a proxy on loopback, and returns their paths."""
    folder.mkdir(exist_ok=True)
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", folder / "key.pem", "-out", folder / "cert.pem",
                    "-days", "2", "-subj", "/CN=127.0.0.1"], check=True, capture_output=True)
    return folder / "key.pem", folder / "cert.pem"


class Relay(http.server.ThreadingHTTPServer):
    def __init__(self, member, folder):
        super().__init__(("127.0.0.1", 0), Passing)
        self.member = member
        # Maps "METHOD PATH" to the way in which its response is corrupted.
        self.spoils = {}
        key, shown = certificate(folder)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(shown, key)
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, *_):
        """Ignores errors, because browsers disconnect in the middle of requests."""


class Passing(http.server.BaseHTTPRequestHandler):
    def pass_on(self):
        if self.path.startswith("/1.0/events"):
            return self.send_error(503)
        how = self.server.spoils.get(f"{self.command} {self.path}")
        link = http.client.HTTPSConnection("127.0.0.1", self.server.member.port, context=ssl._create_unverified_context(), timeout=60)
        link.request(self.command, self.path, self.rfile.read(int(self.headers["Content-Length"] or 0)) or None, dict(self.headers))
        answer = link.getresponse()
        status, fields, body = answer.status, answer.getheaders(), answer.read()
        link.close()
        if how in (SOMEBODY_ELSE, GATEWAY_TIMEOUT):
            status, fields, body = 200 if how == SOMEBODY_ELSE else 504, [("Content-Type", "text/html")], b"<h1>Hello from the proxy</h1>"
        self.send_response_only(status)
        for name, value in fields:
            if name.lower() not in ("content-length", "transfer-encoding", "connection"):
                self.send_header(name, value)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body[:len(body) // 2] if how == BREAKS_OFF else body)

    do_GET = do_POST = pass_on

    def log_message(self, *_):
        pass
