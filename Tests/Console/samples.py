"""Creates the tokens and certificates that flows work with."""

import hashlib
import http.client
import json
import ssl
import subprocess

NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]


def mint(cluster, **fields):
    body = {"subject": "alice", "scopes": ["read"], **fields}
    if "read" in body["scopes"]:
        body.setdefault("audience", ["@cluster"])
    return cluster.members[0].post("/1.0/tokens", body)["token"]


def api_key(cluster, subject, **fields):
    """Returns the response, which has the key's `id` and its secret in `token`."""
    return cluster.members[0].post("/1.0/tokens", {
        "api_key": True, "name": "production", "subject": subject, "scopes": ["orders"], "audience": "api.example", **fields})


def import_keys(cluster, subjects):
    """Imports a key for each secret in a dictionary from secrets to subjects."""
    file = cluster.folder / "keys.csv"
    rows = [f"{hashlib.sha256(secret.encode()).hexdigest()},{subject},imported\n" for secret, subject in subjects.items()]
    file.write_text("sha256,subject,name\n" + "".join(rows))
    cluster.members[0].command("token", "import", str(file), "--scope", "orders", "--audience", "api.example")


def verify(cluster, token):
    return cluster.members[0].post("/1.0/tokens/verify", {"token": token, "audience": "**"})


def post_as(cluster, token, path, body):
    """Sends a request over TLS with a token, so that the change is attributed to its subject."""
    context = ssl.create_default_context(cadata=cluster.members[0].command("cluster", "certificate", "--authority"))
    connection = http.client.HTTPSConnection("127.0.0.1", cluster.members[0].port, context=context)
    connection.request("POST", path, json.dumps(body), {"Authorization": f"Bearer {token}", "Content-Type": "application/json"})
    response = connection.getresponse()
    data = json.loads(response.read())
    connection.close()
    assert response.status < 300, data
    return data["metadata"]


def openssl(*arguments):
    return subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True, text=True).stdout


def certificate(cluster, name, days=400, is_ca=False):
    """A self-signed certificate in PEM. It is also written to NAME.crt in the cluster's directory, next to NAME.key."""
    pem = openssl("req", "-x509", *NEW_KEY, "-keyout", cluster.folder / f"{name}.key", "-days", days, "-subj", f"/CN={name}",
                  "-addext", f"basicConstraints=critical,CA:{'TRUE' if is_ca else 'FALSE'}",
                  *(("-addext", "keyUsage=critical,keyCertSign,cRLSign") if is_ca else ()))
    (cluster.folder / f"{name}.crt").write_text(pem)
    return pem


def signing_request(cluster, name):
    return openssl("req", "-new", *NEW_KEY, "-keyout", cluster.folder / f"{name}.key", "-subj", f"/CN={name}")


def empty_crl(cluster, name):
    return crl(cluster, name, number=1, serials=[])


def crl(cluster, name, number, serials):
    """A CRL of a CA that `certificate` created. The serial numbers are in hexadecimal."""
    base = cluster.folder / name
    rows = [f"R\t491231000000Z\t250101000000Z\t{serial}\tunknown\t/CN={serial}\n" for serial in serials]
    base.with_suffix(".index").write_text("".join(rows))
    base.with_suffix(".number").write_text(f"{number:02X}\n")
    base.with_suffix(".cnf").write_text(f"[ca]\ndefault_ca=own\n[own]\ndatabase={base}.index\ncrlnumber={base}.number\ndefault_md=sha256\n")
    return openssl("ca", "-gencrl", "-config", f"{base}.cnf", "-cert", f"{base}.crt", "-keyfile", f"{base}.key", "-crldays", 7)


def certificates_named(cluster, name):
    return [entry for entry in cluster.members[0].get("/1.0/certificates?recursion=1") if entry["name"] == name]
