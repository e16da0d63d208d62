"""Authlib as a portal that holds a role. It gets its own token, issues a token for a user, and prints that token."""
import json
import sys

from authlib.integrations.requests_client import OAuth2Session

given = json.load(sys.stdin)
portal = OAuth2Session(given["client_id"], given["client_secret"], scope="role:shop")
portal.verify, portal.trust_env = given["ca"], False
portal.fetch_token(f"{given['url']}/oauth2/token", grant_type="client_credentials")
response = portal.post(f"{given['url']}/1.0/tokens", json=given["request"])
assert response.status_code == 201, response.text
print(response.json()["metadata"]["token"])
