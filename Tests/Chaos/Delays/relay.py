"""usage: relay.py HOST LISTEN_PORT TARGET_PORT FILE

Relays TCP connections to another port of the same host. FILE holds the milliseconds to add to each round trip.
"""
import contextlib
import pathlib
import queue
import socket
import sys
import threading
import time

host, listen_port, target_port, delay_file = sys.argv[1:]


def receive(source, chunks):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            chunks.put((time.monotonic() + int(pathlib.Path(delay_file).read_text()) / 2000, data))
    chunks.put(None)


def send(target, chunks):
    with contextlib.suppress(OSError):
        for due, data in iter(chunks.get, None):
            time.sleep(max(0, due - time.monotonic()))
            target.sendall(data)
        target.shutdown(socket.SHUT_RDWR)


listener = socket.create_server((host, int(listen_port)))
while True:
    client, _ = listener.accept()
    try:
        member = socket.create_connection((host, int(target_port)))
    except OSError:
        client.close()
        continue
    for source, target in (client, member), (member, client):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        chunks = queue.Queue()
        threading.Thread(target=receive, args=(source, chunks), daemon=True).start()
        threading.Thread(target=send, args=(target, chunks), daemon=True).start()
