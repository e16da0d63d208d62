"""Generates a client from docs/openapi.yaml with openapi-python-client, and uses its typed results to issue, verify and revoke a token."""
import datetime
import hashlib
import importlib
import io
import json
import pathlib
import ssl
import subprocess
import sys
import tempfile
from importlib.metadata import version

given = json.load(sys.stdin)
with tempfile.TemporaryDirectory() as directory:
    generator = pathlib.Path(sys.executable).with_name("openapi-python-client")
    generated = subprocess.run(
        [generator, "generate", "--path", given["description"], "--output-path", f"{directory}/credence_api", "--meta", "none"],
        check=True, capture_output=True, text=True)
    # The generator only warns when it drops a model that it cannot represent.
    assert "Unable to p" not in generated.stdout + generated.stderr, generated.stdout + generated.stderr
    sys.path.insert(0, directory)
    importlib.invalidate_caches()
    from credence_api import AuthenticatedClient, models
    from credence_api.api.authorities import create_authority, import_crl
    from credence_api.api.certificates import list_certificates
    from credence_api.api.cluster import get_cluster_status
    from credence_api.api.members import get_member
    from credence_api.api.revocations import create_revocation
    from credence_api.api.tokens import create_token, get_token, list_tokens, verify_token
    from credence_api.types import File

    client = AuthenticatedClient(base_url=given["issuer"], token=given["token"], verify_ssl=given["ca"], raise_on_unexpected_status=True)

    issued = create_token.sync(client=client, body=models.CreateTokenBody(subject="alice", scopes=["read"], audience=["@cluster"], name="laptop")).metadata
    assert isinstance(issued, models.IssuedToken), issued
    assert issued.expires_at > datetime.datetime.now(datetime.timezone.utc)

    stored = get_token.sync(issued.id, client=client).metadata
    assert isinstance(stored, models.Token) and (stored.name, stored.scopes, stored.revoked) == ("laptop", ["read"], False), stored
    page = list_tokens.sync(client=client, limit=1).metadata
    assert len(page) == 1 and isinstance(page[0], models.Token), page

    verification = models.VerifyTokenBody(token=issued.token)
    accepted = verify_token.sync(client=client, body=verification).metadata
    assert accepted.valid is True and accepted.subject == "alice", accepted
    revocation = create_revocation.sync(client=client, body=models.CreateRevocationBody(token=issued.token, wait="everywhere")).metadata
    assert revocation.effective_everywhere is True and revocation.confirmed == 1, revocation
    rejected = verify_token.sync(client=client, body=verification).metadata
    assert rejected.valid is False and rejected.reason == "token_revoked", rejected

    expiry = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0) + datetime.timedelta(days=1)
    body = models.CreateTokenBody(api_key=True, name="key", subject="bob", scopes=["orders"], audience=["api"], expires_at=expiry)
    assert create_token.sync(client=client, body=body).metadata.expires_at == expiry

    arguments = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=office -keyout /dev/null -addext keyUsage=keyCertSign,cRLSign"
    pem = subprocess.run(arguments.split(), check=True, capture_output=True, text=True).stdout
    create_authority.sync(client=client, body=models.CreateAuthorityBody(certificate=pem, restricted=True))
    fingerprint = hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem)).hexdigest()
    upload = import_crl.sync(fingerprint, client=client, body=File(payload=io.BytesIO(b"not a CRL")))
    assert upload.error.startswith("the CRL was rejected"), upload

    error = get_token.sync("unknown", client=client)
    assert isinstance(error, models.ErrorResponse) and error.error_code == 404, error

    status = get_cluster_status.sync(client=client).metadata
    assert isinstance(status.members[0], models.MemberStatus) and status.members[0].name == status.leader, status
    assert isinstance(get_member.sync(status.leader, client=client).metadata, models.Member)
    assert isinstance(list_certificates.sync(client=client, recursion="1").metadata[0], models.Certificate)
    assert isinstance(list_certificates.sync(client=client).metadata[0], str)

    # A client must accept a field that a later version adds.
    assert models.Token.from_dict(stored.to_dict() | {"added_later": 1})["added_later"] == 1
print(version("openapi-python-client"))
