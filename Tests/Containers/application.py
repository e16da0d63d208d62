#!/usr/bin/env python3
"""Responds with the status that the sidecar gives the request's token. It never retries."""
import http.client
import http.server
import signal
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        verifier = http.client.HTTPConnection("127.0.0.1", 8451, timeout=3)
        verifier.request("GET", "/auth/verify", headers={"Authorization": self.headers["Authorization"]})
        self.send_response_only(verifier.getresponse().status)
        self.end_headers()


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
http.server.ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
