"""Prints the verdict of the offline example on a token and a status list that are valid for a minute.

Usage: offline_example.py EXAMPLE SECONDS_AFTER_ISSUE. The clock stands still, and the member is simulated.
"""

import base64
import io
import json
import runpy
import sys
import zlib
from datetime import datetime, timezone
from unittest import mock

import jwt
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

ISSUED_AT = 1_800_000_000
LIFETIME_SECONDS = 60
KEY = Ed25519PrivateKey.generate()


def signed(claims: dict, kind: str) -> str:
    times = {"iat": ISSUED_AT, "nbf": ISSUED_AT, "exp": ISSUED_AT + LIFETIME_SECONDS}
    return jwt.encode(claims | times, KEY, algorithm="EdDSA", headers={"kid": "one", "typ": kind})


def verdict(example: dict, now: int) -> str:
    issuer = example["ISSUER"]
    uri = issuer + "/statuslists/1"
    status = {"status_list": {"uri": uri, "idx": 0}}
    token = signed({"iss": issuer, "aud": "api.example", "sub": "customer/42", "jti": "1", "status": status}, "JWT")
    bits = base64.urlsafe_b64encode(zlib.compress(b"\0")).decode()
    key = json.loads(jwt.algorithms.OKPAlgorithm.to_jwk(KEY.public_key())) | {"kid": "one", "use": "sig"}
    documents = {
        issuer + "/.well-known/jwks.json": json.dumps({"keys": [key]}),
        uri: signed({"sub": uri, "status_list": {"bits": 1, "lst": bits}}, "statuslist+jwt"),
    }
    with (
        mock.patch("urllib.request.urlopen", lambda url, **_: io.BytesIO(documents[url].encode())),
        mock.patch("time.time", return_value=now),
        mock.patch("jwt.api_jwt.datetime") as clock,
    ):
        clock.now.return_value = datetime.fromtimestamp(now, timezone.utc)
        try:
            return "valid" if example["is_valid"](example["verified"](token)) else "revoked"
        except jwt.InvalidTokenError as error:
            return type(error).__name__


with mock.patch("ssl.create_default_context"):
    definitions = runpy.run_path(sys.argv[1])
print(verdict(definitions, ISSUED_AT + int(sys.argv[2])))
