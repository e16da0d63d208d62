"""Gets S3 credentials from MinIO with an OAuth client's token, and prints what they allow."""

import io
import json
import sys

import requests
from minio import Minio, S3Error
from minio.credentials import WebIdentityProvider

given = json.load(sys.stdin)
CONTENT = b"order 1"


def token():
    response = requests.post(
        given["issuer"] + "/oauth2/token", data={"grant_type": "client_credentials"},
        auth=(given["client_id"], given["client_secret"]), verify=given["ca"])
    response.raise_for_status()
    return response.json()


def write(client):
    client.put_object("orders", "first", io.BytesIO(CONTENT), len(CONTENT))


def access():
    provider = WebIdentityProvider(jwt_provider_func=token, sts_endpoint="http://" + given["minio"])
    try:
        provider.retrieve()
    except ValueError as error:
        print(error, file=sys.stderr)
        return "none"
    client = Minio(given["minio"], credentials=provider, secure=False)
    assert client.get_object("orders", "first").read() == CONTENT
    try:
        write(client)
    except S3Error as error:
        assert error.code == "AccessDenied", error
        return "read"
    return "read and write"


root = Minio(given["minio"], access_key="minioadmin", secret_key="minioadmin", secure=False)
if not root.bucket_exists("orders"):
    root.make_bucket("orders")
write(root)
print(access())
