"""Starts many clients together. Each gives up after a second, and retries until it has a response.

    retry_storm.py PORT COUNT

It prints the seconds until the last client was served, and how often the server closed a connection that was in use
meanwhile. If some clients are never served, the time is the limit.
"""

import asyncio
import contextlib
import ssl
import sys
import time

PATIENCE_SECONDS = 1
LIMIT_SECONDS = 90
BUSY_CONNECTIONS = 8
REQUEST = b"GET /healthz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
CONTEXT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
CONTEXT.check_hostname = False
CONTEXT.verify_mode = ssl.CERT_NONE
CONTEXT.set_ecdh_curve("X25519")
FAILURES = (OSError, asyncio.IncompleteReadError)


async def request(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    writer.write(REQUEST)
    head = await reader.readuntil(b"\r\n\r\n")
    await reader.readexactly(int(head.lower().partition(b"content-length:")[2].split()[0]))


async def retry_until_served(port: int) -> None:
    while True:
        start = time.monotonic()
        with contextlib.suppress(*FAILURES):
            async with asyncio.timeout(PATIENCE_SECONDS):
                reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=CONTEXT)
                try:
                    return await request(reader, writer)
                finally:
                    writer.transport.abort()
        await asyncio.sleep(start + PATIENCE_SECONDS - time.monotonic())


async def keep_busy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Returns only if the server closes the connection."""
    with contextlib.suppress(*FAILURES):
        while True:
            await request(reader, writer)
            await asyncio.sleep(0.5)


async def main() -> None:
    port, count = map(int, sys.argv[1:])
    connections = [await asyncio.open_connection("127.0.0.1", port, ssl=CONTEXT) for _ in range(BUSY_CONNECTIONS)]
    busy = [asyncio.create_task(keep_busy(*connection)) for connection in connections]
    start = time.monotonic()
    await asyncio.wait([asyncio.create_task(retry_until_served(port)) for _ in range(count)], timeout=LIMIT_SECONDS)
    print(f"{time.monotonic() - start:.1f}", sum(task.done() for task in busy))


asyncio.run(main())
