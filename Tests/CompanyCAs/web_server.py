"""A CA's web server on loopback."""

import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from generated import Identity

CONDITIONS = {"ETag": "If-None-Match", "Last-Modified": "If-Modified-Since"}


@dataclass(frozen=True)
class Response:
    status: int
    headers: dict[str, str]
    body: bytes = b""


class WebServer(ThreadingHTTPServer):
    """Compares paths without decoding them, so a client must send a URL exactly as the CA wrote it."""

    def __init__(self, identity: Identity | None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.responses: dict[str, Response] = {}
        self.log: list[tuple[str, int]] = []
        self.before_response: dict[str, Callable[[], None]] = {}
        self.scheme = "https" if identity else "http"
        if identity:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(identity.certificate, identity.key)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def stop(self) -> None:
        self.shutdown()
        self.server_close()

    def url(self, path: str) -> str:
        return f"{self.scheme}://127.0.0.1:{self.server_port}{path}"

    def publish(self, path: str, body: bytes, headers: dict[str, str] | None = None) -> str:
        self.responses[path] = Response(200, headers or {}, body)
        return self.url(path)

    def redirect(self, path: str, location: str, status: int = 301) -> str:
        self.responses[path] = Response(status, {"Location": location})
        return self.url(path)

    def remove(self, path: str) -> None:
        del self.responses[path]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: WebServer

    def do_GET(self) -> None:
        if self.path in self.server.before_response:
            self.server.before_response[self.path]()
        response = self.server.responses.get(self.path, Response(404, {}))
        if self.client_has(response):
            response = Response(304, response.headers)
        self.server.log.append((self.path, response.status))

        self.send_response(response.status)
        for name, value in response.headers.items():
            self.send_header(name, value)
        if response.status != 304:
            self.send_header("Content-Length", str(len(response.body)))
        self.end_headers()
        self.wfile.write(response.body)

    def client_has(self, response: Response) -> bool:
        for validator, condition in CONDITIONS.items():
            if condition in self.headers:
                return self.headers[condition] == response.headers.get(validator)
        return False

    def log_message(self, *_: object) -> None:
        pass
