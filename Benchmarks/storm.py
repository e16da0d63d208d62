"""Starts many TLS handshakes together, and measures how long other requests wait meanwhile.

    storm.py PORT COUNT

It prints three times in milliseconds: the slowest request on an open connection, the slowest health check on a new
connection, and the time until the server has responded to every handshake. The health checks come from another address,
as a kubelet's do, and continue throughout the storm. The clients of the storm send only their first message, with a
P-256 key, so that they use almost no CPU time.
"""

import contextlib
import http.client
import socket
import ssl
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

TIMEOUT_SECONDS = 60
CONTEXT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
CONTEXT.check_hostname = False
CONTEXT.verify_mode = ssl.CERT_NONE
CONTEXT.set_ecdh_curve("prime256v1")
PROBE_SOURCE = ("127.0.0.2", 0)


def client_hello() -> bytes:
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        CONTEXT.wrap_bio(ssl.MemoryBIO(), output).do_handshake()
    return output.read()


def connection_to(port: int) -> http.client.HTTPSConnection:
    return http.client.HTTPSConnection(
        "127.0.0.1", port, context=CONTEXT, timeout=TIMEOUT_SECONDS, source_address=PROBE_SOURCE
    )


def check_health(connection: http.client.HTTPSConnection) -> float:
    start = time.monotonic()
    connection.request("GET", "/readyz")
    response = connection.getresponse()
    response.read()
    if response.status != http.HTTPStatus.OK:
        sys.exit(f"/readyz responded with status {response.status}")
    return time.monotonic() - start


def slowest_check(connect: Callable[[], http.client.HTTPSConnection], pause: float, is_over: threading.Event) -> float:
    slowest = 0.0
    while not is_over.wait(pause):
        slowest = max(slowest, check_health(connect()))
    return slowest


def run_storm(port: int, count: int) -> float:
    hello = client_hello()
    start = time.monotonic()
    clients = []
    for _ in range(count):
        clients.append(socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS))
        clients[-1].sendall(hello)
    if any(client.recv(1) != hello[:1] for client in clients):
        sys.exit("the server did not continue every handshake")
    return time.monotonic() - start


def main() -> None:
    port, count = map(int, sys.argv[1:])
    established = connection_to(port)
    check_health(established)
    is_over = threading.Event()
    with ThreadPoolExecutor() as threads:
        on_open = threads.submit(slowest_check, lambda: established, 0.005, is_over)
        on_new = threads.submit(slowest_check, lambda: connection_to(port), 0.06, is_over)
        try:
            storm_seconds = run_storm(port, count)
        finally:
            is_over.set()
    print(*(f"{seconds * 1000:.1f}" for seconds in (on_open.result(), on_new.result(), storm_seconds)))


main()
