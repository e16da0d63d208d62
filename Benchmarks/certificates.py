"""Issues and revokes client certificates through a member's Unix socket, and writes CRLs, for cluster/bench."""

import datetime
import http.client
import json
import random
import socket
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

CLIENTS = 16


class Member(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("localhost")
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(self.path)

    def post(self, route, body):
        self.request("POST", route, json.dumps(body), {"Content-Type": "application/json"})
        response = self.getresponse()
        envelope = json.load(response)
        if response.status >= 300:
            sys.exit(f"{route} failed: {envelope['error']}")
        return envelope["metadata"]


def concurrently(path, items, call):
    """Returns the results of call(member, item), in no particular order."""

    def share(number):
        member = Member(path)
        return [call(member, item) for item in items[number::CLIENTS]]

    with ThreadPoolExecutor(CLIENTS) as pool:
        return [result for results in pool.map(share, range(CLIENTS)) for result in results]


def issue(path, first, last):
    """Prints the fingerprint of each new certificate."""
    key = ec.generate_private_key(ec.SECP256R1())
    request = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([])).sign(key, hashes.SHA256())
    body = {"certificate_request": request.public_bytes(serialization.Encoding.PEM).decode(), "restricted": True}

    def call(member, number):
        return member.post("/1.0/certificates/issue", {"name": f"device-{number}", **body})["fingerprint"]

    print("\n".join(concurrently(path, range(int(first), int(last) + 1), call)))


def time_revocations(path):
    """Revokes the fingerprints on standard input one after the other, and prints the median in milliseconds."""
    member = Member(path)
    times = []
    for fingerprint in sys.stdin.read().split():
        began = time.perf_counter()
        if member.post("/1.0/revoke", {"text": fingerprint})["outcome"] != "revoked":
            sys.exit(f"{fingerprint} was not revoked")
        times.append(time.perf_counter() - began)
    print(f"{statistics.median(times) * 1000:.1f}")


def revoke(path):
    """Revokes the fingerprints on standard input."""
    concurrently(path, sys.stdin.read().split(), lambda member, one: member.post("/1.0/revoke", {"text": one}))


def write_lists(folder, serial_count, list_count):
    """Writes 0.crl to LIST_COUNT.crl with the CA in the folder. Each has one serial number more than the one before."""
    with open(f"{folder}/office.crt", "rb") as file:
        issuer = x509.load_pem_x509_certificate(file.read()).subject
    with open(f"{folder}/office.key", "rb") as file:
        key = serialization.load_pem_private_key(file.read(), None)
    now = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=1)
    numbers = random.Random(1)
    entries = [
        x509.RevokedCertificateBuilder().serial_number(numbers.getrandbits(126) | 1 << 126).revocation_date(now).build()
        for _ in range(int(serial_count) + int(list_count))
    ]
    for number in range(int(list_count) + 1):
        builder = x509.CertificateRevocationListBuilder(revoked_certificates=entries[: int(serial_count) + number])
        builder = builder.issuer_name(issuer).last_update(now).next_update(now + datetime.timedelta(days=7))
        signed = builder.add_extension(x509.CRLNumber(number + 1), critical=False).sign(key, hashes.SHA256())
        with open(f"{folder}/{number}.crl", "wb") as file:
            file.write(signed.public_bytes(serialization.Encoding.DER))


{"issue": issue, "time-revocations": time_revocations, "revoke": revoke, "write-lists": write_lists}[sys.argv[1]](*sys.argv[2:])
