"""Checks what Credence read from accepted bytes against h11 and Python's JSON parser.

Each input line has the name of a check and its arguments in hexadecimal. The answer is one byte: y or n.
"""

import json
import re
import sys
import traceback

import h11


def same(what, theirs, ours):
    assert theirs == ours, f"{what}: the reference reads {theirs!r}, and Credence {ours!r}"


def field_values(fields):
    """Groups values by name. h11 converts the value of Transfer-Encoding to lowercase."""
    values = {}
    for name, value in fields:
        values.setdefault(name.lower(), []).append(value.lower() if name.lower() == b"transfer-encoding" else value)
    return values


def is_about_framing_field(error):
    return "Content-Length" in str(error) or "Transfer-Encoding" in str(error)


def message(connection, data, fields, body, rest):
    """Compares the fields, the body and the end of the first message, and returns its head."""
    connection.receive_data(data)
    connection.receive_data(b"")
    head, content = None, b""
    while True:
        try:
            event = connection.next_event()
        except h11.RemoteProtocolError as error:
            # h11 also validates framing fields in trailers, which Credence discards. It has read the body by then.
            if not (isinstance(head, (h11.Request, h11.Response)) and is_about_framing_field(error)):
                raise
            break
        if isinstance(event, h11.EndOfMessage):
            break
        if isinstance(event, h11.Data):
            content += event.data
        else:
            assert isinstance(event, (h11.Request, h11.Response, h11.InformationalResponse)), event
            head = event
    same("fields", field_values(head.headers), field_values(line.split(b":", 1) for line in fields.split(b"\n")[:-1]))
    same("body", content, body)
    same("bytes after the message", connection.trailing_data[0], rest)
    return head


def request(data, start, fields, body, rest):
    # RFC 9112 §2.2 lets a server skip empty lines before a request, and h11 does not.
    while data.startswith(b"\r\n"):
        data = data[2:]
    # Browsers leave bytes unescaped in the URL that Envoy appends to this path, and h11 allows only ASCII.
    if b" /auth/envoy" in start:
        data = data.replace(start, start := re.sub(rb"[\x80-\xff]", b"_", start), 1)
    head = message(h11.Connection(h11.SERVER), data, fields, body, rest)
    same("request line", head.method + b" " + head.target, start)


def without_empty_lines(data):
    """Credence skips empty lines before a response and after each interim one, as it does before a request."""
    interim, rest = re.fullmatch(rb"(?:\r?\n)*(HTTP/1\.\d 1.*?\n\r?\n)?(.*)", data, re.S).groups()
    return interim + without_empty_lines(rest) if interim else rest


# Credence accepts these spellings in a response. h11 rejects them, or normalizes the field in another way.
TOLERATED_SPELLINGS = [
    rb"\n[ \t]",  # A folded field
    rb"\n[^ \t\n:]+[ \t]+[:;]",  # Blanks after a field name or a chunk size
    rb"\n0[0-9a-f]{20}",  # A chunk size with many leading zeros
    rb"\n(content-length|transfer-encoding):[^\n]*,",  # A list in a framing field
    rb"\ncontent-length:.*\ncontent-length:",
    rb"[ \t]HTTP/1|HTTP/1\.\d(\t| [ \t]| \d{3}\t)",  # Other blanks in the status line
]


def response(data, *reading):
    try:
        compare_response(data, *reading)
    except (h11.RemoteProtocolError, AssertionError):
        if not any(re.search(spelling, data, re.I | re.S) for spelling in TOLERATED_SPELLINGS):
            raise


def compare_response(data, status, fields, body, rest):
    data = without_empty_lines(data)
    connection = h11.Connection(h11.CLIENT)
    connection.send(h11.Request(method="GET", target="/", headers=[("Host", "a")]))
    connection.send(h11.EndOfMessage())
    try:
        same("status", message(connection, data, fields, body, rest).status_code, int(status))
    except h11.RemoteProtocolError as error:
        # RFC 9112 §6.3: these responses have no content, whatever their fields say. h11 validates the fields anyway.
        if not (is_about_framing_field(error) and re.match(rb"HTTP/1\.\d (1..|204|304)", data)):
            raise


def json_value(data):
    def integer(text):
        # Credence reads an integer beyond 64 bits as a double, which no integer field accepts.
        return ("integer", int(text)) if -(2**63) <= int(text) < 2**63 else float(text)

    def members(pairs):
        assert len(dict(pairs)) == len(pairs), "an object has a duplicate name"
        return ("object", pairs)

    def constant(name):
        raise ValueError(f"{name} is not JSON")

    return json.loads(data.decode(), parse_int=integer, object_pairs_hook=members, parse_constant=constant)


def json_text(data, encoded):
    # Unlike ==, repr distinguishes true from 1.0.
    same("value", repr(json_value(data)), repr(json_value(encoded)))


CHECKS = {"request": request, "response": response, "json_text": json_text}

for question in sys.stdin:
    check, *arguments = question.rstrip("\n").split(",")
    try:
        CHECKS[check](*map(bytes.fromhex, arguments))
        print("y", end="", flush=True)
    except Exception:
        traceback.print_exc()
        print("n", end="", flush=True)
