"""Redeems an enrollment token with pylxd. usage: enroll_with_pylxd.py URL CA-FILE TOKEN"""
import pathlib
import ssl
import subprocess
import sys
import tempfile

import pylxd

url, authority, token = sys.argv[1:]
with tempfile.TemporaryDirectory() as folder:
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -subj /CN=script -keyout key -out crt".split(), cwd=folder, check=True)
    # pylxd pins the certificate in this file, and does not accept a CA.
    pinned = pathlib.Path(folder, "server.crt")
    pinned.write_text(ssl.get_server_certificate(("127.0.0.1", int(url.rpartition(":")[2])), ca_certs=authority))
    client = pylxd.Client(endpoint=url, cert=(f"{folder}/crt", f"{folder}/key"), verify=str(pinned))
    assert not client.trusted
    client.authenticate(token)
    assert client.trusted and client.certificates.all()
