"""Writes the first inputs and the dictionary of each fuzz target: seeds.py DIRECTORY TARGET...

Everything comes from this project's tests: the literals in their source, the recorded formats of the log, and the files
that the tests of released versions generated.
"""

import base64
import functools
import hashlib
import json
import re
import shutil
import sqlite3
import sys
import tarfile
import tempfile
import urllib.parse
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
STRING = re.compile(r'(#*)("""|")((?:\\\1\((?:[^()\n]|\([^()\n]*\))*\)|\\\1.|.)*?)\2\1', re.S)
NUMBERS = re.compile(r"\[((?:\s*(?:0x[0-9A-Fa-f]{1,2}|\d{1,3})\s*,?)+)\]")


def unescaped(text, hashes):
    """Evaluates a Swift literal. An interpolation becomes a hash if its name suggests one, and otherwise a digit."""

    def replace(match):
        escape = match[1]
        if escape.startswith("u{"):
            return chr(int(escape[2:-1], 16))
        if escape.startswith("("):
            return "ab" * 32 if re.search("hex|fingerprint", escape) else "1"
        return {"n": "\n", "r": "\r", "t": "\t", "0": "\0", "\n": ""}.get(escape, escape)

    return re.sub(r"\\" + hashes + r"(u\{\w+\}|\((?:[^()]|\([^()]*\))*\)|.)", replace, text, flags=re.S)


@functools.cache
def literals(*patterns):
    """The strings and byte arrays in the test files that match a pattern."""
    found = set()
    for path in (path for pattern in patterns for path in TESTS.glob(pattern + ".swift")):
        source = re.sub(r"^\s*(//|@Test\(\"|@Suite).*", "", path.read_text(), flags=re.M)
        for hashes, quote, text in STRING.findall(source):
            if quote == '"""':
                text = text.replace("\n" + text.rpartition("\n")[2], "\n")[1:]
            found.add(unescaped(text, hashes).encode())
        for numbers in NUMBERS.findall(source):
            found.add(bytes(int(number, 16 if "x" in number else 10) % 256 for number in re.findall(r"\w+", numbers)))
    return sorted(found)


@functools.cache
def released(pattern):
    """The files of the released versions' clusters whose names match a regular expression."""
    files = []
    for path in sorted(TESTS.glob("Released/*/cluster.tar.gz")):
        with tarfile.open(path) as archive:
            files += [archive.extractfile(file).read() for file in archive if file.isfile() and re.search(pattern, file.name)]
    return files


def formats(kind):
    lines = (TESTS / "TrustStoreTests/Formats/formats.txt").read_bytes().splitlines()
    return [line.split(None, 1)[1] for line in lines if line.startswith(kind)]


def pem():
    return released(r"\.(crt|key)$") + [text for text in literals("**/*") if b"-----BEGIN" in text]


def der():
    blocks = re.findall(rb"-----\n([A-Za-z0-9+/\n]{40,}=*)\n-----END", b"\n".join(pem()))
    return [base64.b64decode(block + b"==") for block in blocks] + released(r"\.crl$")


def crls():
    lists = [base64.b64decode(text.split(b"-----")[2]) for text in released(r"\.crl$")]
    encoded = [base64.b64encode(crl) for crl in lists]
    return lists + encoded + [b'{"success":true,"result":"' + text + b'"}' for text in encoded]


def tokens():
    return [token.strip() for token in released(r"^tokens\.")]


def token_lines():
    jwts = [token for token in tokens() if token.count(b".") == 2]
    return [b"\n".join(base64.urlsafe_b64decode(part + b"==") for part in token.split(b".")[:2]) for token in jwts]


def forwarded():
    return [
        form
        for text in released(r"\.crt$")
        for digits in [b"".join(text.splitlines()[1:-1])]
        for form in (digits, b":" + digits + b":", urllib.parse.quote(text).encode())
    ]


def keys():
    sets = released(r"\.jwks$")
    single = [json.dumps(key).encode() for text in sets for key in json.loads(text)["keys"]]
    return sets + single + [text for text in literals("**/*") if b'"kty"' in text]


def http_messages():
    texts = literals("HTTPTests/**/*")
    fields = [text for text in texts if re.match(rb"[\w-]+\s*:", text)]
    return texts + [b"POST / HTTP/1.1\r\nHost: a\r\n" + text.rstrip(b"\r\n") + b"\r\n\r\n0\r\n\r\n" for text in fields]


def api_requests():
    """Each released operation with a sample of its body, and each path and header that the API's tests use."""

    def sample(schema, document, depth=0):
        if "$ref" in schema:
            return sample(document["components"]["schemas"][schema["$ref"].rpartition("/")[2]], document, depth)
        if "properties" in schema and depth < 3:
            return {name: sample(inner, document, depth + 1) for name, inner in schema["properties"].items()}
        samples = {"integer": 1, "boolean": True, "array": ["a"], "object": {}}
        return schema.get("enum", [samples.get(str(schema.get("type")), "a")])[0]

    def request(method, path, field=b"Accept: */*", body=b""):
        return b"%s %s HTTP/1.1\r\nHost: a\r\n%s\r\n\r\n%s" % (method, path, field, body)

    token = tokens()[-1]
    for file in sorted(TESTS.glob("Released/*/openapi.json")):
        document = json.loads(file.read_text())
        for template, operations in document["paths"].items():
            path = re.sub(r"\{\w+\}", "1", template).encode()
            for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
                yield request(method.upper().encode(), path, b"Authorization: Bearer " + token)
                for media, content in operations[method].get("requestBody", {}).get("content", {}).items():
                    value = sample(content.get("schema", {}), document)
                    required = [value] + [{name: token.decode()} for name in value if "token" in name and isinstance(value, dict)]
                    for body in required:
                        text = urllib.parse.urlencode(body) if "form" in media else json.dumps(body)
                        yield request(method.upper().encode(), path, b"Content-Type: " + media.encode(), text.encode())
    for text in literals("APITests/**/*"):
        if re.fullmatch(rb"/\S+", text):
            yield request(b"GET", text)
        elif re.fullmatch(rb"[A-Z][\w-]+: .*", text):
            yield from (request(b"GET", path, text) for path in (b"/auth/verify", b"/1.0"))
        elif b"jsonrpc" in text:
            yield request(b"POST", b"/rpc/v1", b"Content-Type: application/json", text)
        elif b"grant_type=" in text:
            yield request(b"POST", b"/oauth2/token", b"Content-Type: application/x-www-form-urlencoded", text)
    for value in forwarded()[:6]:
        yield request(b"GET", b"/auth/certificate/Client-Cert", b"Client-Cert: " + value)


def histories():
    """Each recorded command, in a new cluster at the latest feature level and after the commands that precede it."""
    commands = [json.loads(line) for line in formats(b"command")]
    source = (TESTS.parent / "Sources/TrustStore/TrustState.swift").read_text()
    level = int(re.search(r"let featureLevel: Int64 = (\d+)", source)[1])
    founding = commands[0] | {"body": commands[0]["body"] | {"member": commands[0]["body"]["member"] | {"feature_level": level}}}
    start = [founding, founding | {"kind": "raise_feature_level", "body": {"level": level}}]
    for end in range(2, len(commands) + 1):
        for length in (1, 8):
            yield "\n".join(
                json.dumps(
                    command | {"request_id": f"{index + 1:032x}", "proposed_after": index, "stamped_at_milliseconds": 1_700_000_000_000 + 20_000 * index},
                    separators=(",", ":"),
                )
                for index, command in enumerate(start + commands[max(1, end - length) : end])
            ).encode()


def snapshots():
    """The recorded rows, and the bundles of rows in the state of each released backup."""
    rows = formats(b"row")
    yield from (b"\n".join([row] + [meta for meta in rows if meta.startswith(b"meta ")]) for row in rows)
    for backup in released(r"\.credence$"):
        with tempfile.NamedTemporaryFile() as file:
            file.write(backup.split(b"\n", 2)[2][:-32])
            file.flush()
            state = sqlite3.connect(f"file:{file.name}?immutable=1", uri=True)
            for (table,) in state.execute("SELECT name FROM sqlite_master WHERE sql LIKE '%rows BLOB%'").fetchall():
                yield from (bundle for (bundle,) in state.execute(f"SELECT rows FROM {table} ORDER BY length(rows) LIMIT 3"))


def journal_records():
    """The first records of each journal, without the magic number, the length and the hash."""
    for journal in released(r"\.journal$"):
        for match in list(re.finditer(b"\xffCREDJN1(.{8})", journal, re.S))[:8]:
            yield journal[match.end() : match.start() + int.from_bytes(match[1], "big") - 32]


def peer_frames():
    """The tests build their frames from Swift values. These inputs only give the fuzzer each kind of frame to fill."""
    return [bytes([kind]) + fill * count for kind in range(1, 32) for fill in (b"\0", b"\2") for count in (8, 32, 128)]


def with_extreme_numbers(seed):
    """Random changes rarely give the numbers that overflow, so each of the seed's last numbers is replaced with those."""
    yield seed
    for number in list(re.finditer(rb"(?<![\w./])\d+(?![\d.])", seed))[-6:] if len(seed) < 8_192 else []:
        for extreme in (0, 253_402_300_799, 2**53, 2**63 - 1, -(2**63), 2**64 - 1):
            yield seed[: number.start()] + b"%d" % extreme + seed[number.end() :]


WITH_NUMBERS = {"handler", "jws", "command", "snapshot", "backup", "configuration", "text", "api-keys"}

# For each target: the test files whose literals are its inputs and its dictionary, and a function for further inputs.
TARGETS = {
    "handler": (["APITests/*"], api_requests),
    "request": (["HTTPTests/**/*"], http_messages),
    "chunked": (["HTTPTests/**/*"], lambda: [text.partition(b"\r\n\r\n")[2] for text in http_messages()]),
    "proxy-header": (["HTTPTests/ProxyHeaderTests"], list),
    "url": (["HTTPTests/T*", "HTTPTests/WebClientTests", "EventLoopTests/*Address*"], list),
    "forwarded-certificate": (["APITests/*Forward*"], forwarded),
    "pem": (["CryptoTests/*PEM*", "IntakeTests/*File*"], pem),
    "der": (["CryptoTests/*"], der),
    "crl": (["IntakeTests/RevocationList*"], crls),
    "json": (["JOSETests/JSON*"], token_lines),
    "jws": (["JOSETests/JWS*", "JOSETests/JWT*"], lambda: tokens() + token_lines()),
    "jwk": (["JOSETests/*JWK*", "IntakeTests/Pub*"], keys),
    "response": (["HTTPTests/**/*"], list),
    "websocket": (["HTTPTests/WebSocket*"], list),
    "peer-frame": (["MemberCoreTests/FrameTests", "RaftTests/**/*Wire*"], peer_frames),
    "command": (["TrustStoreTests/Fixtures", "TrustStoreTests/CommandCodingTests"], histories),
    "snapshot": (["StorageTests/RowBundleTests", "TrustStoreTests/LoadingTests"], snapshots),
    "backup": (["StorageTests/*Backup*"], lambda: [b"\n".join(file.split(b"\n")[:2]) + b"\n" for file in released(r"\.credence$")]),
    "journal": (["StorageTests/*Journal*"], journal_records),
    "cbor": (["CommandTests/NodeKeystoreTests"], list),
    "configuration": (["CommandTests/Configuration*", "YAMLSyntaxTests/*"], lambda: released(r"\.yaml$")),
    "text": (["IntakeTests/*", "JOSETests/RFC3339Tests"], lambda: released(r"\.token$")),
    "csv": (["IntakeTests/APIKey*", "TokensTests/APIKeyFileTests"], list),
    "api-keys": (["TokensTests/APIKeyFileTests"], list),
}

for target in sys.argv[2:]:
    patterns, more = TARGETS[target]
    directory = Path(sys.argv[1], target)
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    texts = literals(*patterns)
    seeds = {*texts, *more()}
    if target in WITH_NUMBERS:
        seeds |= {variant for seed in seeds for variant in with_extreme_numbers(seed)}
    for seed in seeds:
        (directory / hashlib.sha1(seed).hexdigest()).write_bytes(seed)
    words = ["".join(f"\\x{byte:02x}" for byte in text) for text in texts if 1 < len(text) <= 32]
    directory.with_suffix(".dict").write_text("".join(f'"{word}"\n' for word in words or ["\\x00"]))
