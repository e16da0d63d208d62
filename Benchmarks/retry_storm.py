"""Starts many clients together. Each gives up after a second, and retries until it has a response.

    retry_storm.py PORT COUNT

It prints the seconds until the last client was served, and how many connections in use the server closed meanwhile. If
some clients are never served, the time is the limit. asyncio would use more CPU time than the server does.
"""

import contextlib
import http.client
import select
import socket
import ssl
import sys
import threading
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor

PATIENCE_SECONDS = 1
LIMIT_SECONDS = 40
BUSY_CONNECTIONS = 8
STARTS_PER_TURN = 32
REQUEST = b"GET /healthz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
CONTEXT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
CONTEXT.check_hostname = False
CONTEXT.verify_mode = ssl.CERT_NONE
CONTEXT.set_ecdh_curve("prime256v1")


class Attempt:
    def __init__(self, port: int, poller: select.epoll) -> None:
        self.deadline = time.monotonic() + PATIENCE_SECONDS
        self.is_served = False
        self.has_sent = False
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.socket.connect_ex(("127.0.0.1", port))
        poller.register(self.socket, select.EPOLLIN | select.EPOLLOUT | select.EPOLLET)

    def advance(self) -> None:
        """After an error, the client waits for its deadline like the others."""
        with contextlib.suppress(OSError):
            if not isinstance(self.socket, ssl.SSLSocket):
                self.socket = CONTEXT.wrap_socket(self.socket, do_handshake_on_connect=False)
            if not self.has_sent:
                self.socket.do_handshake()
                self.socket.send(REQUEST)
                self.has_sent = True
            self.is_served = self.socket.recv(4096).startswith(b"HTTP/1.1 200")


def run_storm(port: int, count: int) -> float:
    start = time.monotonic()
    poller = select.epoll()
    by_descriptor: dict[int, Attempt] = {}
    by_deadline: deque[Attempt] = deque()
    waiting = unserved = count
    while unserved and time.monotonic() < start + LIMIT_SECONDS:
        for descriptor, _ in poller.poll(0 if waiting else 0.005):
            attempt = by_descriptor[descriptor]
            attempt.advance()
            if attempt.is_served:
                attempt.socket.close()
                unserved -= 1
        while by_deadline and by_deadline[0].deadline < time.monotonic():
            attempt = by_deadline.popleft()
            attempt.socket.close()
            waiting += not attempt.is_served
        for _ in range(min(waiting, STARTS_PER_TURN)):
            by_deadline.append(Attempt(port, poller))
            by_descriptor[by_deadline[-1].socket.fileno()] = by_deadline[-1]
            waiting -= 1
    return time.monotonic() - start


def is_closed_while_busy(connection: http.client.HTTPSConnection, is_over: threading.Event) -> bool:
    try:
        while not is_over.wait(0.5):
            connection.request("GET", "/healthz")
            connection.getresponse().read()
    except OSError:
        return True
    return False


def main() -> None:
    port, count = map(int, sys.argv[1:])
    connections = [http.client.HTTPSConnection("127.0.0.1", port, context=CONTEXT) for _ in range(BUSY_CONNECTIONS)]
    for connection in connections:
        connection.connect()
    is_over = threading.Event()
    with ThreadPoolExecutor(BUSY_CONNECTIONS) as threads:
        closed = [threads.submit(is_closed_while_busy, connection, is_over) for connection in connections]
        try:
            seconds = run_storm(port, count)
        finally:
            is_over.set()
    print(f"{seconds:.1f}", sum(result.result() for result in closed))


main()
