"""Kills the leader, and measures how long it takes until a revocation has reached every other member.

    failover.py LEADER_PID VOTER SOCKET...

Each SOCKET is the Unix socket of a member other than the leader, and VOTER is the one that takes the revocation.
Prints the milliseconds since the kill, and the number of members that rejected a valid token within ten seconds.
"""

import os
import signal
import socket
import sys
import time

from last_refusal import Local, accepted_token, ask

WATCH_SECONDS = 10
POLL_SECONDS = 0.02


def connect(path: str) -> socket.socket:
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(path)
    return connection


def statuses(sockets: list[socket.socket], request: bytes) -> dict[socket.socket, int]:
    for one in sockets:
        one.sendall(request)
    return {one: int(one.recv(65536).split()[1]) for one in sockets}


def main() -> None:
    voter = Local(sys.argv[2])
    sockets = [connect(path) for path in sys.argv[3:]]
    token, revoked_request = accepted_token(voter, sockets)
    _, valid_request = accepted_token(voter, sockets)
    os.kill(int(sys.argv[1]), signal.SIGKILL)
    killed = time.monotonic()
    ask(voter, "/1.0/revocations", {"token": token, "wait": "committed"})
    waiting = sockets
    interrupted = set()
    while waiting:
        results = statuses(waiting, revoked_request)
        interrupted |= {one for one, status in results.items() if status == 503}
        waiting = [one for one, status in results.items() if status != 401]
        if time.monotonic() - killed > 60:
            sys.exit("a member lacks the revocation 60 s after the leader was killed")
        time.sleep(POLL_SECONDS if waiting else 0)
    recovered = time.monotonic()
    while time.monotonic() - killed < WATCH_SECONDS:
        interrupted |= {one for one, status in statuses(sockets, valid_request).items() if status != 200}
        time.sleep(0.25)
    print(f"{(recovered - killed) * 1000:.0f}", len(interrupted))


main()
