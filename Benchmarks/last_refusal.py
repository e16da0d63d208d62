"""Measures how long it takes until the last member of a cluster rejects a revoked token.

    last_refusal.py LEADER_PID LEADER SOCKET...

Each SOCKET is a member's Unix socket, and LEADER is the one that issues and revokes the tokens. All members are polled concurrently
on open connections. Prints four times in milliseconds: since the revocation's response, since its request, the leader's CPU time since
the request, and the duration of a second revocation with wait=everywhere.
"""

import http.client
import json
import selectors
import socket
import sys
import time

from processor_shares import clock_of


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
    leader_clock, leader, sockets = clock_of(int(sys.argv[1])), Local(sys.argv[2]), []
    for path in sys.argv[3:]:
        plain = socket.socket(socket.AF_UNIX)
        plain.connect(path)
        sockets.append(plain)
    token, request = accepted_token(leader, sockets)
    requested, used_before = time.monotonic(), time.clock_gettime(leader_clock)
    ask(leader, "/1.0/revocations", {"token": token, "wait": "committed"})
    responded = time.monotonic()
    polled = sockets
    while polled:
        rejected = rejecting(polled, request)
        polled = [one for one in polled if one not in rejected]
        if time.monotonic() - responded > 30:
            sys.exit("a member still accepts a revoked token after 30 s")
    ended, used = time.monotonic(), time.clock_gettime(leader_clock) - used_before
    print(*(f"{seconds * 1000:.2f}" for seconds in [ended - responded, ended - requested, used, everywhere(leader, sockets)]))


def accepted_token(leader, sockets):
    """A new token that every member accepts, and the request that verifies it."""
    token = ask(leader, "/1.0/tokens", {"subject": "bench", "scopes": ["orders:read"], "expires_in": 600})["token"]
    request = f"GET /auth/verify HTTP/1.1\r\nHost: member\r\nAuthorization: Bearer {token}\r\n\r\n".encode()
    if rejecting(sockets, request):
        sys.exit("a member rejects a valid token")
    return token, request


def everywhere(leader, sockets):
    """The duration of a revocation with wait=everywhere, in seconds."""
    token, request = accepted_token(leader, sockets)
    began = time.monotonic()
    ask(leader, "/1.0/revocations", {"token": token, "wait": "everywhere"})
    duration = time.monotonic() - began
    if len(rejecting(sockets, request)) < len(sockets):
        sys.exit("a member accepts a token after its revocation with wait=everywhere")
    return duration


def rejecting(sockets, request):
    """Sends the request to all members concurrently, and returns those that reject the token."""
    selector, rejected = selectors.DefaultSelector(), set()
    for one in sockets:
        one.sendall(request)
        selector.register(one, selectors.EVENT_READ)
    left = len(sockets)
    while left:
        for key, _ in selector.select():
            response = key.fileobj.recv(65536)
            if response.startswith(b"HTTP/1.1 401"):
                rejected.add(key.fileobj)
            elif not response.startswith(b"HTTP/1.1 200"):
                sys.exit(f"unexpected response: {response[:300]!r}")
            selector.unregister(key.fileobj)
            left -= 1
    selector.close()
    return rejected


if __name__ == "__main__":
    main()
