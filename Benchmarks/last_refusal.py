"""How long after a revocation was answered the last member of a cluster refuses the token.

    last_refusal.py TIMES LEADER SOCKET...

Each SOCKET is a member's Unix socket, LEADER the one through which tokens are made and revoked. All members are asked at the same
moment, again and again, on connections that are open already, until each has refused. Prints one line for each time: the
milliseconds since the answer, and since the request; then those that another revocation takes with wait=everywhere, through
LEADER and through the last SOCKET.
"""

import http.client
import json
import secrets
import selectors
import socket
import sys
import time


class Local(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("member", timeout=30)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(self.path)


def ask(connection, path, body):
    connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
    answer = json.load(connection.getresponse())
    if answer["type"] == "error":
        sys.exit(answer["error"])
    return answer["metadata"]


def main():
    times, leader, paths = int(sys.argv[1]), Local(sys.argv[2]), sys.argv[3:]
    sockets = []
    for path in paths:
        plain = socket.socket(socket.AF_UNIX)
        plain.connect(path)
        sockets.append(plain)
    for _ in range(times):
        token = ask(leader, "/1.0/tokens", {"subject": "bench", "scopes": ["read"], "expires_in": 600})["token"]
        question = f"GET /auth/verify HTTP/1.1\r\nHost: member\r\nAuthorization: Bearer {token}\r\n\r\n".encode()
        if refusing(sockets, question):
            sys.exit("a member refuses a token that is good")
        requested = time.monotonic()
        ask(leader, "/1.0/revocations", {"token": token, "wait": "committed"})
        begun = time.monotonic()
        asked = sockets
        while asked:
            refused = refusing(asked, question)
            asked = [one for one in asked if one not in refused]
        ended = time.monotonic()
        waits = [everywhere(leader), everywhere(Local(paths[-1]))]
        print(*(f"{seconds * 1000:.1f}" for seconds in [ended - begun, ended - requested, *waits]), flush=True)


def everywhere(member):
    """Seconds until a revocation is answered as holding on all members."""
    begun = time.monotonic()
    ask(member, "/1.0/revocations", {"token_id": secrets.token_hex(11), "wait": "everywhere"})
    return time.monotonic() - begun


def refusing(sockets, question):
    """Asks all of them at once, and returns those that refuse."""
    selector, refused = selectors.DefaultSelector(), set()
    for one in sockets:
        one.sendall(question)
        selector.register(one, selectors.EVENT_READ)
    left = len(sockets)
    while left:
        for key, _ in selector.select():
            if not key.fileobj.recv(65536).startswith(b"HTTP/1.1 200"):
                refused.add(key.fileobj)
            selector.unregister(key.fileobj)
            left -= 1
    selector.close()
    return refused


main()
