"""A test identity provider on loopback that signs in every user without a prompt, and misbehaves on request.

    identity_provider.py PORT CLIENT_ID [SECRET]

GET /tokens returns tokens without a sign-in.
GET /counts returns the number of requests per path and per grant type.
GET /steer?NAME=VALUE changes the behavior for later requests:

state, nonce, aud, iss      the value to return instead of the correct one
error                       the error to return instead of an authorization code
device                      space-separated errors to return to successive device polls, before a token is issued
seconds                     the lifetime of tokens
refresh                     "none": issue no refresh token; "empty": omit id_token on refresh; otherwise the error for a refresh
"""

import base64
import hashlib
import json
import secrets
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote_plus, urlencode, urlsplit

import jwt
from cryptography.hazmat.primitives.asymmetric import ec

port, client_id = int(sys.argv[1]), sys.argv[2]
secret = sys.argv[3] if len(sys.argv) > 3 else None
issuer = f"http://127.0.0.1:{port}"
key = ec.generate_private_key(ec.SECP256R1())
public = json.loads(jwt.algorithms.ECAlgorithm.to_jwk(key.public_key())) | {"kid": "one", "use": "sig", "alg": "ES256"}
# Older versions of PyJWT drop a coordinate's leading zeros.
public |= {axis: jwt.utils.base64url_encode(getattr(key.public_key().public_numbers(), axis).to_bytes(32, "big")).decode() for axis in "xy"}

lock = threading.Lock()
steered, counts, codes, refreshing, devices = {}, {}, {}, {}, set()

document = {
    "issuer": issuer,
    "authorization_endpoint": f"{issuer}/authorize?realm=test",
    "token_endpoint": f"{issuer}/token",
    "device_authorization_endpoint": f"{issuer}/device",
    "revocation_endpoint": f"{issuer}/revoke",
    "jwks_uri": f"{issuer}/keys",
    "response_types_supported": ["code"],
    "subject_types_supported": ["public"],
    "id_token_signing_alg_values_supported": ["ES256"],
}


class Refusal(Exception):
    """An error code from RFC 6749 §5.2 or RFC 8628 §3.5."""


def tokens(nonce=None, signed_in_at=None):
    now, seconds = int(time.time()), int(steered.get("seconds", 300))
    signed_in_at = signed_in_at or now
    claims = {
        "iss": steered.get("iss", issuer), "sub": "248289761001", "aud": steered.get("aud", client_id), "iat": now, "auth_time": signed_in_at, "exp": now + seconds,
        "jti": secrets.token_urlsafe(16), "email": "alice@example.org", "email_verified": True, "preferred_username": "alice", "groups": ["staff", "admins"],
    }
    if nonce:
        claims["nonce"] = steered.get("nonce", nonce)
    answer = {"access_token": secrets.token_urlsafe(32), "token_type": "Bearer", "expires_in": seconds}
    answer["id_token"] = jwt.encode(claims, key, algorithm="ES256", headers={"kid": "one"})
    if steered.get("refresh") != "none":
        answer["refresh_token"] = secrets.token_urlsafe(32)
        refreshing[answer["refresh_token"]] = signed_in_at
    return answer


def granted(form, authorization):
    """Handles a token request according to RFC 6749 §4.1.3 and §6, RFC 7636 §4.6 and RFC 8628 §3.4."""
    if secret:
        # The client ID and the secret are each URL-encoded before they are joined (RFC 6749 §2.3.1).
        basic = base64.b64decode((authorization or "").removeprefix("Basic ")).decode()
        if [unquote_plus(part) for part in basic.split(":")] != [client_id, secret]:
            raise Refusal("invalid_client")
    elif form.get("client_id") != client_id:
        raise Refusal("invalid_client")
    grant = form.get("grant_type")
    counts[grant] = counts.get(grant, 0) + 1
    if grant == "authorization_code":
        asked = codes.pop(form.get("code"), None)
        challenge = base64.urlsafe_b64encode(hashlib.sha256(form.get("code_verifier", "").encode()).digest()).rstrip(b"=").decode()
        if not asked or asked["redirect_uri"] != form.get("redirect_uri") or asked["code_challenge"] != challenge:
            raise Refusal("invalid_grant")
        return tokens(asked["nonce"])
    if grant == "refresh_token":
        if form.get("refresh_token") not in refreshing:
            raise Refusal("invalid_grant")
        # A refresh token can be used only once.
        signed_in_at = refreshing.pop(form["refresh_token"])
        if steered.get("refresh", "empty") != "empty":
            raise Refusal(steered["refresh"])
        answer = tokens(signed_in_at=signed_in_at)
        if steered.get("refresh") == "empty":
            del answer["id_token"]
        return answer
    if grant == "urn:ietf:params:oauth:grant-type:device_code":
        if form.get("device_code") not in devices:
            raise Refusal("invalid_grant")
        first, _, rest = steered.get("device", "").partition(" ")
        steered["device"] = rest
        if first:
            raise Refusal(first)
        devices.remove(form["device_code"])
        return tokens()
    raise Refusal("unsupported_grant_type")


class Provider(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, status, body, **fields):
        body = json.dumps(body).encode()
        self.send_response(status)
        for name, value in fields.items():
            self.send_header(name, value)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        place = urlsplit(self.path)
        items = dict(parse_qsl(place.query, keep_blank_values=True))
        with lock:
            counts[place.path] = counts.get(place.path, 0) + 1
            if place.path == "/.well-known/openid-configuration":
                return self.answer(200, document)
            if place.path == "/moved":
                return self.answer(301, {}, Location="/.well-known/openid-configuration")
            if place.path == "/keys":
                return self.answer(200, {"keys": [public]})
            if place.path == "/tokens":
                return self.answer(200, tokens())
            if place.path == "/counts":
                return self.answer(200, counts)
            if place.path == "/steer":
                steered.update(items)
                return self.answer(200, {})
            if place.path == "/authorize":
                return self.authorize(items)
        self.answer(404, {})

    def authorize(self, items):
        if items["client_id"] != client_id or items["response_type"] != "code" or items["code_challenge_method"] != "S256":
            return self.answer(400, {"error": "invalid_request"})
        back = {"state": steered.get("state") or items["state"]}
        if "error" in steered:
            back["error"] = steered["error"]
        else:
            back["code"] = secrets.token_urlsafe(16)
            codes[back["code"]] = items
        self.answer(303, {}, Location=f"{items['redirect_uri']}?{urlencode(back)}")

    def do_POST(self):
        form = dict(parse_qsl(self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()))
        with lock:
            try:
                if self.path == "/token":
                    return self.answer(200, granted(form, self.headers.get("Authorization")))
                if self.path == "/device":
                    code = secrets.token_urlsafe(16)
                    devices.add(code)
                    return self.answer(200, {
                        "device_code": code, "user_code": "WDJB-MJHT", "verification_uri": f"{issuer}/activate",
                        "verification_uri_complete": f"{issuer}/activate?user_code=WDJB-MJHT", "expires_in": 60, "interval": 1,
                    })
                if self.path == "/revoke":
                    counts["/revoke"] = counts.get("/revoke", 0) + 1
                    refreshing.pop(form.get("token"), None)
                    return self.answer(200, {})
            except Refusal as refusal:
                return self.answer(400, {"error": str(refusal), "error_description": "as it was told"})
        self.answer(404, {})

    def log_message(self, format, *arguments):
        pass


ThreadingHTTPServer(("127.0.0.1", port), Provider).serve_forever()
