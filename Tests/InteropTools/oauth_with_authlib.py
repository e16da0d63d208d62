"""Tests Authlib as an OAuth 2 client: discovery, every client authentication method, introspection and revocation."""
import json
import sys

import authlib
import requests
from authlib.integrations.requests_client import OAuth2Session
from authlib.oauth2.rfc7523 import PrivateKeyJWT
from authlib.oauth2.rfc8414 import AuthorizationServerMetadata
from authlib.oidc.discovery import OpenIDProviderMetadata

given = json.load(sys.stdin)
issuer, trust = given["issuer"], given["ca"]


def document(name, kind):
    found = kind(requests.get(f"{issuer}/.well-known/{name}", verify=trust).json())
    found.validate()
    assert found["issuer"] == issuer, found
    return found


places = document("openid-configuration", OpenIDProviderMetadata)
document("oauth-authorization-server", AuthorizationServerMetadata)


def session(identifier, secret, method):
    made = OAuth2Session(identifier, secret, token_endpoint_auth_method=method, scope="read")
    made.verify, made.trust_env = trust, False
    return made


def works(client):
    token = client.fetch_token(places["token_endpoint"], grant_type="client_credentials")
    assert token["scope"] == "read" and token["expires_in"] > 0, token
    return token["access_token"]


for method in ["client_secret_basic", "client_secret_post"]:
    client = session(given["client_id"], given["client_secret"], method)
    token = works(client)
    seen = client.introspect_token(places["introspection_endpoint"], token=token).json()
    assert seen["active"] and seen["client_id"] == given["client_id"], seen
    assert client.revoke_token(places["revocation_endpoint"], token=token).status_code == 200
    assert client.introspect_token(places["introspection_endpoint"], token=token).json() == {"active": False}

by_key = session(given["fingerprint"], open(given["key"]).read(), "private_key_jwt")
by_key.register_client_auth_method(PrivateKeyJWT())
works(by_key)

by_certificate = session(given["fingerprint"], None, "none")
by_certificate.cert = (given["certificate"], given["key"])
works(by_certificate)

print(authlib.__version__)
