"""A test token issuer on loopback that signs any claims. Tests control its keys and faults.

    token_issuer.py PORT STEERING_PORT [CERTIFICATE KEY]

PORT serves the discovery document and the JWKS, over TLS if a certificate is given. STEERING_PORT always uses plain HTTP:

GET /keys?kid=KID&kid=KID    Publishes these keys from now on. Each key is generated on first use.
GET /fault?name=NAME         Makes JWKS requests return status 500 (error), no keys (empty), 2 MiB (long), a redirect (redirect)
                             or invalid JSON (broken). Without a name, clears the fault.
GET /sign?kid=KID&alg=ALG    Returns a token with the claims in the request body. ALG is ES256 (the default), none, or HS256 with
                             the public key as the secret.
GET /count                   Returns the number of JWKS requests.
"""

import base64
import hashlib
import hmac
import json
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

port, steering_port = int(sys.argv[1]), int(sys.argv[2])
certificate = sys.argv[3:5]
scheme = "https" if certificate else "http"
issuer = f"{scheme}://localhost:{port}"

lock = threading.Lock()
keys, published, fault, count = {}, ["one"], None, 0


def key(kid):
    with lock:
        return keys.setdefault(kid, ec.generate_private_key(ec.SECP256R1()))


def public(kid):
    # Built by hand, because older versions of PyJWT drop a coordinate's leading zeros.
    point = key(kid).public_key().public_numbers()
    return {"kty": "EC", "crv": "P-256", "x": part(point.x.to_bytes(32, "big")), "y": part(point.y.to_bytes(32, "big")), "kid": kid, "use": "sig", "alg": "ES256"}


def part(value):
    return base64.urlsafe_b64encode(value).rstrip(b"=").decode()


def signed(kid, algorithm, claims):
    if algorithm == "ES256":
        return jwt.encode(claims, key(kid), algorithm=algorithm, headers={"kid": kid})
    # Libraries do not create these tokens, which are unsigned or use the public key as an HMAC secret.
    text = part(json.dumps({"alg": algorithm, "kid": kid, "typ": "JWT"}).encode()) + "." + part(json.dumps(claims).encode())
    secret = key(kid).public_key().public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    return text + "." + (part(hmac.new(secret, text.encode(), hashlib.sha256).digest()) if algorithm == "HS256" else "")


class Answers(BaseHTTPRequestHandler):
    def answer(self, body, status=200, fields=()):
        body = body if isinstance(body, bytes) else body.encode() if isinstance(body, str) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in fields:
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Issuer(Answers):
    def do_GET(self):
        global count
        if self.path == "/.well-known/openid-configuration":
            return self.answer({"issuer": issuer, "jwks_uri": f"{issuer}/keys"})
        if self.path != "/keys":
            return self.answer("", 404)
        with lock:
            count += 1
        match fault:
            case "error":
                self.answer("down", 500)
            case "empty":
                self.answer({"keys": []})
            case "long":
                self.answer({"keys": [public(kid) for kid in published], "more": "x" * (2 << 20)})
            case "redirect":
                self.answer("", 302, [("Location", f"{issuer}/elsewhere")])
            case "broken":
                self.answer("<html>")
            case _:
                self.answer({"keys": [public(kid) for kid in published]})


class Steering(Answers):
    def do_GET(self):
        global published, fault
        url = urlsplit(self.path)
        query = parse_qs(url.query)
        match url.path:
            case "/keys":
                published = query["kid"]
            case "/fault":
                fault = query.get("name", [None])[0]
            case "/count":
                return self.answer({"count": count})
            case "/sign":
                claims = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                return self.answer(signed(query["kid"][0], query.get("alg", ["ES256"])[0], claims))
            case _:
                return self.answer("", 404)
        self.answer("")


server = ThreadingHTTPServer(("127.0.0.1", port), Issuer)
if certificate:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*certificate)
    server.socket = context.wrap_socket(server.socket, server_side=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", steering_port), Steering).serve_forever()
