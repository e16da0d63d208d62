"""Signs distinct RS256 tokens as a client with a trusted certificate does, and prints them in the format that present.lua reads.

    make_client_tokens.py KEY.pem FINGERPRINT COUNT
"""

import json
import sys
from pathlib import Path

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding
from make_tokens import encode


def main() -> None:
    key_path, fingerprint, count = sys.argv[1:]
    key = serialization.load_pem_private_key(Path(key_path).read_bytes(), None)
    header = encode(b'{"alg":"RS256"}')
    for number in range(int(count)):
        claims = json.dumps({"sub": fingerprint, "jti": f"{number:08}"}, separators=(",", ":"))
        signed = header + b"." + encode(claims.encode())
        signature = encode(key.sign(signed, padding.PKCS1v15(), hashes.SHA256()))
        print(f"{fingerprint} Bearer {signed.decode()}.{signature.decode()}")


main()
