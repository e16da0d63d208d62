"""Puts one CRL into effect on a cluster or in nginx, for cluster/bench. Prints a value and its name on each line."""

import argparse
import http.client
import json
import os
import re
import secrets
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

PROBE_PAUSE_SECONDS = 0.04
WRITE_PAUSE_SECONDS = 0.02
QUIET_SECONDS = 1
TIMEOUT_SECONDS = 60


class Client:
    """Each probe has a full TLS handshake, because nginx does not check the CRL for an open or resumed session."""

    def __init__(self, path: str) -> None:
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.context.check_hostname = False
        self.context.verify_mode = ssl.CERT_NONE
        self.context.load_cert_chain(f"{path}.crt", f"{path}.key")

    def is_accepted(self, port: int) -> bool:
        connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS, context=self.context)
        with closing(connection):
            connection.request("GET", "/1.0/cluster")
            response = connection.getresponse()
            body = response.read().decode()
        if response.status not in (200, 403):
            sys.exit(f"port {port} responded with status {response.status}: {body}")
        return response.status == 200


def wait_until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"timed out waiting for {what}")
        time.sleep(PROBE_PAUSE_SECONDS)


def check_valid_client(options: argparse.Namespace) -> None:
    if not all(map(options.valid.is_accepted, options.ports)):
        sys.exit("a client that the CRL does not list was rejected")


def time_rejection(options: argparse.Namespace, began: float) -> None:
    """Probes one server at a time, so that the load does not grow with the number of members."""

    def is_rejected_everywhere() -> bool:
        while remaining and not options.revoked.is_accepted(remaining[-1]):
            remaining.pop()
        return not remaining

    remaining = list(options.ports)
    wait_until(is_rejected_everywhere, "the rejection of the client")
    print(f"{(time.monotonic() - began) * 1000:.0f} until all reject the client: ms")
    # A member gives no reason, so a temporary rejection of all clients would look like the revocation.
    check_valid_client(options)


def written_bytes(pid: int) -> int:
    fields = dict(line.split(": ") for line in Path(f"/proc/{pid}/io").read_text().splitlines())
    return int(fields["write_bytes"])


def loop_nanoseconds(pid: int) -> int:
    # A thread inherits the name of its creator, so the loop is the first one with this name.
    for thread in Path(f"/proc/{pid}/task").iterdir():
        if (thread / "comm").read_text().strip() == "cluster":
            return int((thread / "schedstat").read_text().split()[0])
    sys.exit(f"process {pid} has no thread named cluster")


def wait_for_quiet_disks(pids: list[int]) -> None:
    def is_quiet() -> bool:
        before = sum(map(written_bytes, pids))
        time.sleep(QUIET_SECONDS)
        return sum(map(written_bytes, pids)) == before

    wait_until(is_quiet, "the members to stop writing")


def slowest_write(path: str, stop: threading.Event) -> float:
    """Revokes one token ID after another, and returns the longest time in seconds."""
    slowest = 0.0
    with closing(http.client.HTTPConnection("localhost")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(TIMEOUT_SECONDS)
        connection.sock.connect(path)
        connection.auto_open = False
        while not stop.wait(WRITE_PAUSE_SECONDS):
            request = json.dumps({"token_id": secrets.token_urlsafe(16)})
            began = time.monotonic()
            connection.request("POST", "/1.0/revocations", request, {"Content-Type": "application/json"})
            response = connection.getresponse()
            body = response.read().decode()
            if response.status != 201:
                sys.exit(f"a write failed with status {response.status}: {body}")
            slowest = max(slowest, time.monotonic() - began)
    return slowest


def import_list(options: argparse.Namespace) -> None:
    command = [options.binary, "authority", "import-crl", "office", options.crl, "--address", f"unix:{options.socket}"]
    result = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
    if result.returncode != 0:
        sys.exit(f"the import failed: {result.stderr}")


def measure_import(options: argparse.Namespace) -> None:
    wait_for_quiet_disks(options.pids)
    stop = threading.Event()
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(slowest_write, options.socket, stop)
        began = time.monotonic()
        importer = pool.submit(import_list, options)
        try:
            time_rejection(options, began)
            importer.result()
            # Members may store the CRL after they start to enforce it, which can also delay a write.
            time.sleep(QUIET_SECONDS)
        finally:
            stop.set()
            # If the import failed, its error explains more than the probe's timeout.
            importer.result()
    print(f"{writer.result() * 1000:.1f} slowest write meanwhile: ms")


def measure_cost(options: argparse.Namespace) -> None:
    """Sends no probes or writes meanwhile. Subtracts the CPU time of an equally long idle period."""
    wait_for_quiet_disks(options.pids)
    bytes_before = {pid: written_bytes(pid) for pid in options.pids}
    nanoseconds_before = {pid: loop_nanoseconds(pid) for pid in options.pids}
    began = time.monotonic()
    import_list(options)
    wait_for_quiet_disks(options.pids)
    written = max(written_bytes(pid) - bytes_before[pid] for pid in options.pids)
    nanoseconds_after = {pid: loop_nanoseconds(pid) for pid in options.pids}
    time.sleep(time.monotonic() - began)
    idle = {pid: loop_nanoseconds(pid) - nanoseconds_after[pid] for pid in options.pids}
    added = max(nanoseconds_after[pid] - nanoseconds_before[pid] - idle[pid] for pid in options.pids)
    print(f"{added / 1e6:.1f} busiest cluster loop: CPU ms above idle")
    if written == 0:
        print("NOT MEASURED: no disk writes were counted. Set TMPDIR to a directory on a disk.", file=sys.stderr)
    else:
        print(f"{written / 1024:.0f} busiest member: KiB written")


def newest_worker(log: Path) -> str:
    return re.findall(r"start worker process (\d+)", log.read_text())[-1]


def measure_reload(options: argparse.Namespace) -> None:
    """Stops the clock at the first rejection, even if the old worker still accepts the client."""
    master = options.pids[0]
    old_worker = newest_worker(options.log)
    began = time.monotonic()
    # `nginx -s reload` would parse the CRL one more time before it sends this signal.
    os.kill(master, signal.SIGHUP)
    # A handshake is expensive for a worker with a large CRL, so earlier probes would only slow the reload down.
    wait_until(lambda: newest_worker(options.log) != old_worker, "a new nginx worker")
    time_rejection(options, began)
    wait_until(lambda: not Path(f"/proc/{old_worker}").exists(), "the old nginx worker to exit")


def main() -> None:
    modes = {"import": measure_import, "cost": measure_cost, "reload": measure_reload}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=modes)
    parser.add_argument("--revoked", type=Client, required=True, help="client that the CRL adds, without .crt or .key")
    parser.add_argument("--valid", type=Client, required=True, help="client that the CRL does not list")
    parser.add_argument("--port", dest="ports", type=int, action="append", required=True, help="each server's port")
    parser.add_argument("--pid", dest="pids", type=int, action="append", required=True, help="each server's process")
    parser.add_argument("--binary", help="Credence binary")
    parser.add_argument("--socket", help="Unix socket of the leader")
    parser.add_argument("--crl", help="file to import")
    parser.add_argument("--log", type=Path, help="error log of nginx, at the level notice")
    options = parser.parse_args()

    if not all(map(options.revoked.is_accepted, options.ports)):
        sys.exit("the client was rejected before its revocation")
    modes[options.mode](options)
    if any(map(options.revoked.is_accepted, options.ports)):
        sys.exit("the revoked client is still accepted")
    check_valid_client(options)


main()
