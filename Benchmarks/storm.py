"""Starts many TLS handshakes together, and measures how long other requests wait meanwhile.

    storm.py PORT COUNT

It prints three times in milliseconds: the slowest request on an open connection, a health check on a new connection
that follows the storm, and the time until the server has responded to every handshake. The clients of the storm send
only their first message, so that they use almost no CPU time.
"""

import contextlib
import http.client
import socket
import ssl
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

TIMEOUT_SECONDS = 60
CONTEXT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
CONTEXT.check_hostname = False
CONTEXT.verify_mode = ssl.CERT_NONE


def client_hello() -> bytes:
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        CONTEXT.wrap_bio(ssl.MemoryBIO(), output).do_handshake()
    return output.read()


def connection_to(port: int) -> http.client.HTTPSConnection:
    return http.client.HTTPSConnection("127.0.0.1", port, context=CONTEXT, timeout=TIMEOUT_SECONDS)


def check_health(connection: http.client.HTTPSConnection) -> float:
    start = time.monotonic()
    connection.request("GET", "/readyz")
    response = connection.getresponse()
    response.read()
    if response.status != http.HTTPStatus.OK:
        sys.exit(f"/readyz responded with status {response.status}")
    return time.monotonic() - start


def slowest_check(connection: http.client.HTTPSConnection, is_over: threading.Event) -> float:
    slowest = 0.0
    while not is_over.wait(0.005):
        slowest = max(slowest, check_health(connection))
    return slowest


def main() -> None:
    port, count = map(int, sys.argv[1:])
    hello = client_hello()
    established = connection_to(port)
    check_health(established)
    clients = [socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS) for _ in range(count)]
    is_over = threading.Event()
    with ThreadPoolExecutor() as threads:
        slowest = threads.submit(slowest_check, established, is_over)
        try:
            start = time.monotonic()
            for client in clients:
                client.sendall(hello)
            probe_seconds = check_health(connection_to(port))
            if any(client.recv(1) != hello[:1] for client in clients):
                sys.exit("the server did not continue every handshake")
            storm_seconds = time.monotonic() - start
        finally:
            is_over.set()
    print(*(f"{seconds * 1000:.1f}" for seconds in (slowest.result(), probe_seconds, storm_seconds)))


main()
