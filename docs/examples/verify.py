# Verifies a named token offline with PyJWT, and checks its status list (docs/guides/protect-your-service.md).
# A service should cache the list for its ttl.
#
#   python3 verify.py TOKEN
import base64, json, ssl, sys, time, urllib.request, zlib
import jwt

ISSUER = "https://10.0.0.1:8443"
TRUST = ssl.create_default_context(cafile="authority.crt")
CLOCK_SKEW_SECONDS = 5  # The default of the cluster's nbf_leeway_seconds.

class Keys(jwt.PyJWKClient):
    def fetch_data(self):  # PyJWT before 2.8 has no ssl_context parameter.
        with urllib.request.urlopen(self.uri, context=TRUST) as response:
            return json.load(response)

KEYS = Keys(ISSUER + "/.well-known/jwks.json")

def decoded(token, **checks):
    key = KEYS.get_signing_key_from_jwt(token).key
    claims = jwt.decode(
        token, key, algorithms=["ES256", "EdDSA"],  # Never take the algorithm from the token.
        leeway=CLOCK_SKEW_SECONDS, **checks)
    if claims["exp"] <= time.time():  # PyJWT also applies the leeway to exp, and members do not.
        raise jwt.ExpiredSignatureError("Signature has expired")
    return claims

def verified(token):
    return decoded(token, issuer=ISSUER, audience="api.example", options={"require": ["exp", "iat", "sub", "jti"]})

def is_valid(claims):
    entry = claims["status"]["status_list"]
    if not entry["uri"].startswith(ISSUER + "/statuslists/"):
        return False
    with urllib.request.urlopen(entry["uri"], context=TRUST) as response:
        text = response.read().decode()
    assert jwt.get_unverified_header(text)["typ"] == "statuslist+jwt"
    status = decoded(text, options={"require": ["exp", "iat", "sub"]})
    assert status["sub"] == entry["uri"] and status["status_list"]["bits"] == 1
    packed = status["status_list"]["lst"]
    bits = zlib.decompress(base64.urlsafe_b64decode(packed + "=" * (-len(packed) % 4)))
    return bits[entry["idx"] // 8] >> entry["idx"] % 8 & 1 == 0

if __name__ == "__main__":
    claims = verified(sys.argv[1])
    print(f"{claims['sub']} {claims.get('scope', '')}:", "valid" if is_valid(claims) else "revoked")
