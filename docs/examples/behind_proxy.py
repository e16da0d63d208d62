from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote

class Orders(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/healthz":
            return self.reply("OK")
        subject = unquote(self.headers.get("X-Auth-Subject", ""))
        if not subject:
            return self.send_error(403, "The proxy did not identify the caller")
        self.reply(f"Hello, {subject}")

    def reply(self, text):
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.end_headers()
        self.wfile.write(f"{text}\n".encode())

# Anyone who can reach this address can claim any subject, so only the proxy may reach it.
ThreadingHTTPServer(("127.0.0.1", 9000), Orders).serve_forever()
