"""Adds many distinct client certificates to the trust store."""

import base64
import subprocess
import tempfile
import threading

from members import UnixConnection

THREADS = 32


def template():
    """Returns a certificate and the offset of its serial number, which is changed to make each copy unique."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", f"{folder}/key", "-outform", "der", "-out", f"{folder}/cert",
                        "-days", "400", "-subj", "/CN=crowd", "-set_serial", "0x7fa5a5a5a5a5a5a5", "-addext", "basicConstraints=critical,CA:FALSE"], check=True, capture_output=True)
        der = open(f"{folder}/cert", "rb").read()
    return der, der.index(bytes.fromhex("7fa5a5a5a5a5a5a5"))


def trust(cluster, count):
    der, place = template()
    path = cluster.leader.socket_path
    failures = []

    def work(numbers):
        connection = UnixConnection(path, 120)
        for number in numbers:
            copy = der[:place + 1] + number.to_bytes(7) + der[place + 8:]
            body = f'{{"type":"client","name":"laptop-{number:06}","restricted":true,"certificate":"{base64.b64encode(copy).decode()}"}}'
            connection.request("POST", "/1.0/certificates", body, {"Content-Type": "application/json"})
            answer = connection.getresponse()
            text = answer.read()
            if answer.status != 201:
                failures.append(text.decode())
                return

    threads = [threading.Thread(target=work, args=(range(start, count, THREADS),)) for start in range(THREADS)]
    for one in threads:
        one.start()
    for one in threads:
        one.join()
    assert not failures, failures[0]
