"""Simulates an attacker who has the data directory of a test member without a passphrase.

secrets DIRECTORY            Prints the cluster secrets that it can decrypt, one NAME HEX line each.
search PID DIRECTORY         Reads such lines, and prints the names of the secrets found in the process's memory or in DIRECTORY.
speak DIRECTORY PORT ID WHAT Sends one message to the member ID on 127.0.0.1:PORT over the peer protocol.
"""

import base64
import json
import pathlib
import socket
import sqlite3
import ssl
import struct
import sys
import tempfile

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

HELLO, RAFT, PROPOSAL, FENCED, ROSTER_ASKED, ROSTER = 1, 2, 3, 8, 17, 18


def decoded(text):
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


def opened(key, text, purpose):
    sealed = decoded(text)
    return AESGCM(key).decrypt(sealed[:12], sealed[12:], purpose.encode())


def document(directory, name):
    return json.loads(pathlib.Path(directory, name).read_text())


def secrets(directory):
    keystore = document(directory, "keystore.json")
    cluster = keystore["cluster"]["id"]
    data_key = opened(
        pathlib.Path(directory, "keystore.key").read_bytes(),
        keystore["cluster"]["sealed_data_key"],
        f"credence keystore 1 data-key {keystore['member_id']} {cluster}",
    )
    print("data-key", data_key.hex())
    state = sqlite3.connect(f"{directory}/state.db")
    record = json.loads(state.execute("SELECT value FROM cluster").fetchone()[0])
    sealed = {"ca-key": record["sealed_ca_key"], "server-key": record["sealed_server_key"]}
    for (row,) in state.execute("SELECT value FROM signing_keys"):
        key = json.loads(row)
        sealed[f"signing-key:{key['kid']}"] = key["sealed_private_key"]
    for name, text in sealed.items():
        secret = opened(data_key, text, f"credence/1/{cluster}/{name}")
        if len(secret) > 64:
            secret = serialization.load_der_private_key(secret, None).private_numbers().private_value.to_bytes(32, "big")
        print(name, secret.hex())


def contents(process, directory):
    with open(f"/proc/{process}/mem", "rb", buffering=0) as memory:
        for line in pathlib.Path(f"/proc/{process}/maps").read_text().splitlines():
            span, rights = line.split()[:2]
            if rights.startswith("rw"):
                start, end = (int(number, 16) for number in span.split("-"))
                memory.seek(start)
                yield memory.read(end - start)
    yield from (file.read_bytes() for file in pathlib.Path(directory).rglob("*") if file.is_file())


def search(process, directory):
    forms = {}
    for name, digits in (line.split() for line in sys.stdin):
        secret = bytes.fromhex(digits)
        # OpenSSL stores big numbers in little-endian order.
        forms[name] = [secret, secret[::-1], base64.urlsafe_b64encode(secret).rstrip(b"=")]
    found = {name for part in contents(process, directory) for name in forms if any(form in part for form in forms[name])}
    print("\n".join(sorted(found)))


def frame(kind, body=b""):
    return struct.pack(">IB", len(body) + 1, kind) + body


def text(words):
    return struct.pack(">H", len(words)) + words.encode()


def context(directory, member):
    der = opened(
        pathlib.Path(directory, "keystore.key").read_bytes(),
        document(directory, "keystore.json")["sealed_member_key"],
        f"credence keystore 1 member-key {member['member_id']}",
    )
    key = serialization.load_der_private_key(der, None).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    tls.set_alpn_protocols(["credence-peer/4"])
    with tempfile.NamedTemporaryFile() as file:
        file.write(key + ssl.DER_cert_to_PEM_cert(decoded(member["certificate"])).encode())
        file.flush()
        tls.load_cert_chain(file.name)
    return tls


def speak(directory, port, listener, what):
    member = document(directory, "member.json")
    own = bytes.fromhex(member["member_id"])
    revocation = {
        "v": 1, "kind": "revoke_token", "request_id": member["member_id"], "proposed_after": 1,
        "actor": {"id": "root", "method": "unix"}, "body": {"token_id": f"by-{member['name']}"},
    }
    said = {
        "change": frame(PROPOSAL, json.dumps(revocation).encode()),
        # A heartbeat response from term 1,000.
        "term": frame(RAFT, bytes([2, 8]) + own + bytes.fromhex(listener) + struct.pack(">QQ", 1000, 0)),
        "fence": frame(FENCED, text("go away")),
        "old-copy": b"",
    }[what]
    seen_of_listener = struct.pack(">BQQ", 1, 1000, 1) if what == "old-copy" else b"\0"
    hello = frame(HELLO, text(member["cluster_id"]) + own + struct.pack(">QQQ", 2, 1000, 1) + seen_of_listener)
    with context(directory, member).wrap_socket(socket.create_connection(("127.0.0.1", int(port)), 60)) as link:
        link.sendall(hello + said + frame(ROSTER_ASKED))
        answers = link.makefile("rb")
        # Frames are processed in order, so a response to the last frame shows that the member has read all of them.
        while length := answers.read(4):
            if answers.read(int.from_bytes(length, "big"))[0] == ROSTER:
                return print("answered")


{"secrets": secrets, "search": search, "speak": speak}[sys.argv[1]](*sys.argv[2:])
