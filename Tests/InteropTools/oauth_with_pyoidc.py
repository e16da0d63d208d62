"""Tests pyoidc as an OAuth 2 client: discovery and the client_credentials grant."""
import json
import sys
from importlib.metadata import version

from oic.extension.client import Client
from oic.oauth2.message import AccessTokenResponse, ASConfigurationResponse, CCAccessTokenRequest
from oic.oic import Client as OpenIDClient
from oic.utils.authn.client import CLIENT_AUTHN_METHOD
from oic.utils.settings import ClientSettings

given = json.load(sys.stdin)
settings = ClientSettings(verify_ssl=given["ca"])

openid = OpenIDClient(client_authn_method=CLIENT_AUTHN_METHOD, settings=settings)
found = openid.provider_config(given["issuer"])
assert found["issuer"] == given["issuer"] and openid.keyjar[given["issuer"]], found

client = Client(client_id=given["client_id"], client_authn_method=CLIENT_AUTHN_METHOD, settings=settings)
client.client_secret = given["client_secret"]
client.provider_info = ASConfigurationResponse(**found.to_dict())
client.token_endpoint = found["token_endpoint"]
answer = client.do_any(
    request=CCAccessTokenRequest, endpoint=found["token_endpoint"], response=AccessTokenResponse, authn_method="client_secret_basic",
    request_args={"grant_type": "client_credentials", "scope": "read"})
assert answer["access_token"], answer
print(version("oic"))
