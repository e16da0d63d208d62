"""Fills a cluster for features.py, and writes the files that its commands read.

Names and subjects are random and of several shapes, so that they arrive in no order that an index could profit from.
"""

import base64
import datetime
import hashlib
import http.client
import json
import random
import ssl
import time
import urllib.parse
import uuid
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

# The counts at the usual size.
KEYS = 10_000
CERTIFICATES = 500
PEOPLE = 200
CLIENTS = 100
ROLES = 20
ISSUERS = 3
RULES = 10
AUTHORITIES = 3
SERIALS = 2_000
LOG_LINES = 1_000
CONNECTIONS = 8
PEM = serialization.Encoding.PEM

numbers = random.Random(1)


class Member:
    """One connection, with the admin token."""

    def __init__(self, url: str, token: str) -> None:
        self.url = url
        self.token = token
        context = ssl.create_default_context(cafile="ca.crt")
        self.connection = http.client.HTTPSConnection(urllib.parse.urlsplit(url).netloc, context=context)

    def send(self, method: str, path: str, body: dict[str, Any] | str | None = None, token: str | None = None) -> bytes:
        """A string is sent as a form. An empty token sends no credential."""
        token = self.token if token is None else token
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        if body is not None:
            is_form = isinstance(body, str)
            headers["Content-Type"] = "application/x-www-form-urlencoded" if is_form else "application/json"
            body = body if is_form else json.dumps(body)
        self.connection.request(method, path, body, headers)
        response = self.connection.getresponse()
        content = response.read()
        # Sign-ins are unauthenticated requests, whose rate is limited.
        if response.status == 429 and not token:
            time.sleep(1)
            return self.send(method, path, body, token)
        if response.status >= 400:
            raise RuntimeError(f"{method} {path} failed with {response.status}: {content.decode()}")
        return content

    def call(self, method: str, path: str, body: dict[str, Any] | None = None) -> Any:
        return json.loads(self.send(method, path, body))["metadata"]

    def post_all(self, path: str, bodies: Iterable[dict[str, Any] | str], token: str | None = None) -> None:
        def post(share: list[dict[str, Any] | str]) -> None:
            member = Member(self.url, self.token)
            for body in share:
                member.send("POST", path, body, token)

        listed = list(bodies)
        with ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(post, (listed[start::CONNECTIONS] for start in range(CONNECTIONS))))


def word() -> str:
    return "".join(numbers.choices("abcdefghijklmnopqrstuvwxyz", k=numbers.randint(8, 16)))


def subject() -> str:
    identifier = uuid.UUID(int=numbers.getrandbits(128))
    return numbers.choice([f"{word()}@kunden.example", f"org/{identifier}", f"Zürich-{word()}"])


def write_keys(path: str, count: int) -> list[tuple[str, str]]:
    """Returns the subject and the secret of each key. A few owners have most of the keys."""
    owners = [subject() for _ in range(count // 4)]
    keys = [(owners[int(numbers.random() ** 3 * len(owners))], numbers.randbytes(20).hex()) for _ in range(count)]
    rows = ["sha256,subject,name,expires_at"]
    for owner, secret in keys:
        expiry = int(time.time()) + 86400 * numbers.randint(2, 360)
        rows.append(f"{hashlib.sha256(secret.encode()).hexdigest()},{owner},{word()},{expiry}")
    Path(path).write_text("\n".join(rows) + "\n", encoding="utf-8")
    return keys


def write_certificate(name: str, serial_count: int = 0) -> None:
    """With serial numbers, it is a CA that has a CRL."""
    key = ec.generate_private_key(ec.SECP256R1())
    issuer = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    start = datetime.datetime.now(datetime.UTC) - datetime.timedelta(minutes=1)
    end = start + datetime.timedelta(days=300)
    builder = x509.CertificateBuilder(issuer, issuer, key.public_key(), x509.random_serial_number(), start, end)
    builder = builder.add_extension(x509.BasicConstraints(ca=serial_count > 0, path_length=None), critical=True)
    Path(f"{name}.crt").write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(PEM))
    entries = [x509.RevokedCertificateBuilder(x509.random_serial_number(), start).build() for _ in range(serial_count)]
    crl = x509.CertificateRevocationListBuilder(issuer, start, end, revoked_certificates=entries)
    Path(f"{name}.crl").write_bytes(crl.sign(key, hashes.SHA256()).public_bytes(PEM))


def id_token(key: ed25519.Ed25519PrivateKey) -> str:
    def encoded(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    now = int(time.time())
    claims = {"iss": "https://sso-0.example", "aud": "credence", "sub": word(), "iat": now, "exp": now + 3600}
    claims |= {"groups": ["team-0"], "email": f"{word()}@staff.example", "email_verified": True}
    signed = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "EdDSA"}, claims))
    return f"{signed}.{encoded(key.sign(signed.encode()))}"


def add_configuration(member: Member, scale: int, run: Callable[[str], None]) -> None:
    key = ed25519.Ed25519PrivateKey.generate()
    public = key.public_key().public_bytes(PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()
    Path("issuer.pub").write_text(public)
    access = {"scopes": ["orders:read"], "audiences": ["shop"]}
    limits = {"allow": ["tokens"], "subjects": ["**"], "scopes": ["orders:*"], "audiences": ["shop"]}
    rules = [{"name": f"rule-{n}", "match": {"groups": f"team-{n}"}, **access} for n in range(RULES)]
    issuer = {"client_id": "credence", "keys": public, "rules": rules}
    configuration = {
        "roles": [{"name": f"team-{n}", **limits} for n in range(ROLES * scale)],
        "clients": [{"name": word(), **access} for _ in range(CLIENTS * scale)],
        "issuers": [
            {"name": f"sso-{n}", "issuer": f"https://sso-{n}.example", **issuer} for n in range(ISSUERS * scale)
        ],
    }
    Path("configuration.json").write_text(json.dumps(configuration))
    run("credence apply -f configuration.json")
    Path("id-token").write_text(id_token(key))
    urn = "urn:ietf:params:oauth"
    form = f"grant_type={urn}:grant-type:token-exchange&subject_token_type={urn}:token-type:id_token&subject_token="
    member.post_all("/oauth2/token", (form + id_token(key) for _ in range(PEOPLE * scale)), token="")


def add_certificates(member: Member, scale: int, run: Callable[[str], None]) -> None:
    key = ec.generate_private_key(ec.SECP256R1())
    Path("signing.key").write_bytes(
        key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    request = x509.CertificateSigningRequestBuilder(x509.Name([])).sign(key, hashes.SHA256()).public_bytes(PEM).decode()
    bodies = (
        {"name": word(), "certificate_request": request, "projects": ["plant"]} for _ in range(CERTIFICATES * scale)
    )
    member.post_all("/1.0/certificates/issue", bodies)
    for number in range(AUTHORITIES * scale):
        write_certificate(f"ca-{number}", SERIALS)
        run(f"credence authority add ca-{number}.crt --crl ca-{number}.crl --project plant")
    write_certificate("spare-ca", SERIALS * scale)
    write_certificate("single")


def fill(member: Member, scale: int, run: Callable[[str], None]) -> str:
    """Returns a subject that has API keys."""
    add_configuration(member, scale, run)
    add_certificates(member, scale, run)
    keys = write_keys("keys.csv", KEYS * scale)
    run("credence token import keys.csv --role team-0 --scope orders:read --audience shop")
    write_keys("more-keys.csv", KEYS * scale // 10)
    owners = sorted({owner for owner, _ in keys})
    numbers.shuffle(owners)
    count = len(owners) // 20
    member.post_all("/1.0/revocations", ({"subject": owner} for owner in owners[1 : 1 + count]))
    member.post_all("/1.0/subjects/suspend", ({"subject": owner} for owner in owners[-count:]))

    revoked = [hashlib.sha256(secret.encode()).hexdigest() for _, secret in keys[: len(keys) // 100]]
    Path("revoked.txt").write_text("\n".join(revoked) + "\n")
    lines = [
        f'{{"path": "/orders/{word()}", "trace": "{numbers.randbytes(16).hex()}"}}' for _ in range(LOG_LINES * scale)
    ]
    Path("access.log").write_text("\n".join([*lines, f"GET /?key={keys[-1][1]}"]) + "\n")
    Path("passphrase").write_text(numbers.randbytes(16).hex())
    return owners[0]
