"""Signs distinct ES256 tokens with the claims that Credence issues, and prints them in the format that present.lua reads.

    make_tokens.py KEY.pem ISSUER AUDIENCE SCOPE FIRST COUNT

The tokens are signed here and not by a member, so that every server verifies the same tokens and later runs can reuse them.
"""

import base64
import json
import os
import sys
import time
from pathlib import Path

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils

LIFETIME_SECONDS = 300 * 86_400
HEADER = b'{"alg":"ES256","typ":"JWT","kid":"bench"}'


def encode(data: bytes) -> bytes:
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def main() -> None:
    key_path, issuer, audience, scope, first, count = sys.argv[1:]
    key = serialization.load_pem_private_key(Path(key_path).read_bytes(), None)
    algorithm, now, header = ec.ECDSA(hashes.SHA256()), int(time.time()), encode(HEADER)
    claims = {
        "iss": issuer,
        "sub": "%s",
        "aud": audience,
        "iat": now,
        "nbf": now,
        "exp": now + LIFETIME_SECONDS,
        "jti": "%s",
        "scope": scope,
        "Allow": [scope],
        "credence_trace": [f"{encode(os.urandom(12)).decode()}.8.{now}"],
    }
    template = json.dumps(claims, separators=(",", ":")).encode()
    for number in range(int(first), int(first) + int(count)):
        subject = b"user%08d" % number
        signed = header + b"." + encode(template % (subject, encode(os.urandom(16))))
        r, s = utils.decode_dss_signature(key.sign(signed, algorithm))
        signature = encode(r.to_bytes(32, "big") + s.to_bytes(32, "big"))
        sys.stdout.buffer.write(b"%s Bearer %s.%s\n" % (subject, signed, signature))


if __name__ == "__main__":
    main()
