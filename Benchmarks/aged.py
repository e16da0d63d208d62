"""Gives a member the data of a year in production, and measures everyday operations on it, for cluster/bench."""

import base64
import hashlib
import itertools
import json
import socket
import sys
import threading
import time

KEYS_PER_CUSTOMER = 5
# Every fourth customer has left, and every hundredth is suspended.
LEFT_EVERY = 4
SUSPENDED_EVERY = 100
CONNECTIONS = 128
# A measurement repeats its operation until it reaches one of these limits.
REPEATS_MAX = 20
SECONDS_MAX = 1


class Connection:
    """A minimal HTTP client for a member's Unix socket. http.client would use more CPU time than the member."""

    def __init__(self, path):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.connect(path)
        self.reader = self.socket.makefile("rb")

    def send(self, method, route, body=None):
        text = "" if body is None else json.dumps(body)
        head = f"{method} /1.0/{route} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: {len(text)}"
        self.socket.sendall(f"{head}\r\n\r\n{text}".encode())

    def receive(self):
        status = int(self.reader.readline().split()[1])
        length = 0
        while line := self.reader.readline().strip().lower():
            if line.startswith(b"content-length:"):
                length = int(line.split(b":")[1])
        body = self.reader.read(length)
        if status >= 300:
            sys.exit(f"a request failed with {status}: {body.decode()}")
        return body

    def call(self, method, route, body=None):
        self.send(method, route, body)
        return json.loads(self.receive())["metadata"]


def send_all(path, requests):
    connections = [Connection(path) for _ in range(CONNECTIONS)]
    while batch := list(itertools.islice(requests, CONNECTIONS)):
        for connection, request in zip(connections, batch):
            connection.send(*request)
        for connection in connections[: len(batch)]:
            connection.receive()


def subject(customer):
    return f"customer/{customer}"


def key_hash(number):
    return hashlib.sha256(b"acme_" + hashlib.md5(str(number).encode()).hexdigest().encode()).digest()


def key_id(number):
    return base64.urlsafe_b64encode(key_hash(number)[:16]).decode().rstrip("=")


def write_keys(key_count):
    """Prints a file for `credence token import`. The keys expire within a year."""
    print("sha256,subject,name,expires_at")
    for number in range(int(key_count)):
        expiry = int(time.time()) + 86400 * (2 + number % 360)
        print(f"{key_hash(number).hex()},{subject(number // KEYS_PER_CUSTOMER)},key-{number},{expiry}")


def age(path, key_count, entry_count):
    """Edits the keys until the log is long enough, and then suspends and offboards customers."""
    key_count = int(key_count)
    customers = range(key_count // KEYS_PER_CUSTOMER)
    left = customers[::LEFT_EVERY]
    suspended = customers[2::SUSPENDED_EVERY]
    edit_count = int(entry_count) - Connection(path).call("GET", "audit/head")["index"] - len(left) - len(suspended)

    def edit(number):
        # The prime scatters the entries of one customer over the log.
        key = key_id(number * 7919 % key_count)
        return "PATCH", f"tokens/{key}", {"metadata": {"plan": f"plan-{number // key_count}"}}

    send_all(path, map(edit, range(edit_count)))
    send_all(path, (("POST", "subjects/suspend", {"subject": subject(one), "reason": "invoice overdue"}) for one in suspended))
    send_all(path, (("POST", "revocations", {"subject": subject(one)}) for one in left))


def await_index(path):
    """Returns when one request searches the whole audit log."""
    member = Connection(path)
    while member.call("GET", "audit?subject=nobody")["next_after"] is not None:
        time.sleep(2)


class Operations:
    """Each operation takes the number of a customer who has not left, and checks its result."""

    def __init__(self, member, has_totals_parameter):
        self.call = member.call
        self.expiries = "expiries?limit=100" + ("&totals=false" if has_totals_parameter else "")

    def all(self):
        return {
            "list one customer's keys": self.list_keys,
            "list one customer's access": self.list_access,
            "read one customer's audit log": self.read_history,
            "create a key": self.create,
            "edit a key": self.edit,
            "rotate a key": self.rotate,
            "revoke a key": self.revoke,
            "suspend and resume a customer": self.suspend,
            "create a key and read the overview's expiries": self.read_expiries,
            "offboard a customer": self.offboard,
        }

    def list_keys(self, customer):
        assert len(self.call("GET", f"tokens?subject={subject(customer)}")) == KEYS_PER_CUSTOMER

    def list_access(self, customer):
        assert self.call("GET", f"access?of={subject(customer)}")["count"] == KEYS_PER_CUSTOMER

    def read_history(self, customer):
        after = 0
        kinds = set()
        while after is not None:
            page = self.call("GET", f"audit?subject={subject(customer)}&after={after}")
            kinds |= {entry["kind"] for entry in page["entries"]}
            after = page["next_after"]
        assert kinds == {"import_api_keys", "edit_api_keys"}, kinds

    def create(self, customer):
        key = {"api_key": True, "name": "production", "subject": subject(customer), "scopes": ["orders:read"], "audience": "api.example"}
        assert self.call("POST", "tokens", key)["token"]

    def edit(self, customer):
        assert self.call("PATCH", f"tokens/{key_id(customer * KEYS_PER_CUSTOMER)}", {"name": "edited"})["name"] == "edited"

    def rotate(self, customer):
        assert self.call("POST", f"tokens/{key_id(customer * KEYS_PER_CUSTOMER)}/rotate", {})["token"]

    def revoke(self, customer):
        assert self.call("POST", "revoke", {"text": key_id(customer * KEYS_PER_CUSTOMER)})["outcome"] == "revoked"

    def suspend(self, customer):
        self.call("POST", "subjects/suspend", {"subject": subject(customer)})
        self.call("POST", "subjects/resume", {"subject": subject(customer)})

    def read_expiries(self, customer):
        self.create(customer)
        assert len(self.call("GET", self.expiries)["items"]) == 100

    def offboard(self, customer):
        assert self.call("POST", "revoke", {"text": subject(customer), "kind": "owner"})["outcome"] == "revoked"


def cpu_seconds(pid):
    # This is the clock that clock_getcpuclockid(3) returns.
    return time.clock_gettime(~int(pid) << 3 | 2)


def time_lookup_behind_scans(path, operations, customer):
    """Returns the seconds that a list of one customer takes while two requests read every key."""
    scans = [threading.Thread(target=Connection(path).call, args=("GET", f"expiries?about=nothing-{n}")) for n in range(2)]
    for scan in scans:
        scan.start()
    time.sleep(0.005)
    began = time.perf_counter()
    operations.list_keys(customer)
    seconds = time.perf_counter() - began
    for scan in scans:
        scan.join()
    return seconds


def measure(path, pid, round_number, side):
    """Prints each operation, its unit and its value, separated by tabs. Each round uses other customers."""
    first = int(round_number) * REPEATS_MAX
    customers = [number * LEFT_EVERY + 1 for number in range(first, first + REPEATS_MAX)]
    operations = Operations(Connection(path), has_totals_parameter=side == "credence")
    print(f"list one customer's keys during two scans\tms\t{time_lookup_behind_scans(path, operations, customers[0]) * 1000:.1f}")
    for name, operation in operations.all().items():
        began = cpu_seconds(pid)
        count = 0
        while count < REPEATS_MAX and cpu_seconds(pid) - began < SECONDS_MAX:
            operation(customers[count])
            count += 1
        print(f"{name}\tCPU ms\t{(cpu_seconds(pid) - began) * 1000 / count:.2f}")


def print_cpu_seconds(pid):
    print(cpu_seconds(pid))


COMMANDS = {"write-keys": write_keys, "age": age, "await-index": await_index, "measure": measure, "cpu-seconds": print_cpu_seconds}
COMMANDS[sys.argv[1]](*sys.argv[2:])
