"""Certificates, CSRs and CRLs as files, and the private keys that come with them."""

import base64
import json
import ssl
from urllib.parse import quote, quote_plus

import samples
from flow import flow
from samples import certificates_named, openssl

NOT_SENT = "was not sent"


def save(cluster, name, data):
    file = cluster.folder / name
    file.write_bytes(data)
    return file


def der(pem):
    return base64.b64decode("".join(line for line in pem.splitlines() if "-----" not in line))


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def pick(page, label, file):
    page.pick(label, file)
    page.until("the file is read", "document.querySelector('dialog textarea').value.startsWith('-----BEGIN')")


def key_files(cluster, name):
    """The key of a sample certificate in each format."""
    key = cluster.folder / f"{name}.key"
    commands = {
        "sec1.pem": ("ec", "-in", key),
        "sec1.der": ("ec", "-in", key, "-outform", "der"),
        "legacy.pem": ("ec", "-in", key, "-aes128", "-passout", "pass:test"),
        "pkcs8.der": ("pkcs8", "-topk8", "-in", key, "-nocrypt", "-outform", "der"),
        "encrypted.der": ("pkcs8", "-topk8", "-in", key, "-passout", "pass:test", "-outform", "der"),
        "p12": ("pkcs12", "-export", "-inkey", key, "-in", key.with_suffix(".crt"), "-passout", "pass:"),
    }
    for suffix, command in commands.items():
        openssl(*command, "-out", cluster.folder / f"{name}.{suffix}")
    return [key, *(cluster.folder / f"{name}.{suffix}" for suffix in commands)]


@flow("a certificate, a CSR, a CA and a CRL are taken from DER files")
def der_files(desk, cluster):
    first = cluster.members[0]
    pem = samples.certificate(cluster, "scanner")
    authority = save(cluster, "depot.cer", der(samples.certificate(cluster, "depot", is_ca=True)))
    page = desk.admin("certificates")
    page.open_dialog("Add certificate")
    page.choose("Access", "Restricted")
    pick(page, "Certificate", save(cluster, "scanner.cer", der(pem)))
    page.submit("Add certificate", {"Name": "scanner"})
    assert certificates_named(cluster, "scanner")[0]["certificate"] == pem

    page.open_dialog("Issue from CSR")
    page.choose("Access", "Restricted")
    request = save(cluster, "labeler.csr", der(samples.signing_request(cluster, "labeler")))
    pick(page, "Certificate signing request", request)
    page.submit("Issue certificate", {"Name": "labeler"})
    page.press("Done")

    desk.go(page, "authorities")
    page.open_dialog("Add CA")
    page.choose("Access", "Restricted")
    pick(page, "CA certificate", authority)
    page.submit("Add CA", {"Name": "depot"})
    page.press("depot")
    page.open_dialog("Import CRL")
    page.pick("CRL", authority)
    page.sees("This is a certificate, but a CRL is needed.")
    page.pick("CRL", save(cluster, "large.crl", bytes(3 << 20)))
    page.sees("Run the equivalent command instead")
    pick(page, "CRL", save(cluster, "depot.crl", der(samples.empty_crl(cluster, "depot"))))
    assert "too large" not in page.text()
    page.submit("Import")
    page.sees("Current")
    desk.go(page, "settings")
    first.command("authority", "remove", "depot")
    for name in ("scanner", "labeler"):
        first.command("trust", "remove", name)


@flow("a certificate is extracted from the forms in which people save it, and a key in any format is refused")
def formats(desk, cluster):
    pem = samples.certificate(cluster, "saved")
    other = samples.certificate(cluster, "saved-ca", is_ca=True)
    file = cluster.folder / "saved.crt"
    key = file.with_suffix(".key").read_text()
    bundle = openssl("crl2pkcs7", "-nocrl", "-certfile", file)
    page = desk.page()
    page.sees("Need a token?")

    def extract(data):
        return page.run(f"""import(document.querySelector('script').src.replace('main.js', 'pem.js'))
            .then(pem => pem.extractPem(new Uint8Array({list(data)}), 'certificate')).catch(error => error.message)""")

    texts = [
        key + pem, pem.replace("\n", "\r\n"), pem.replace("\n", " "), json.dumps(pem + key), bundle,
        "> " + pem.replace("\n", "\n> "), base64.b64encode(der(pem)).decode(), openssl("x509", "-in", file, "-text"),
        openssl("x509", "-in", file, "-trustout", "-addtrust", "clientAuth")]
    files = [pem.encode("utf-8-sig"), pem.encode("utf-16"), der(bundle), der(pem) + der(key)]
    for data in files + [text.encode() for text in texts]:
        assert extract(data) == pem, (data, extract(data))
    assert extract((pem + key + other).encode()) == pem + other
    assert "truncated or damaged" in extract((pem[:200] + key + other).encode())
    assert "No certificate was found" in extract(b"")

    keys = [file.read_bytes() for file in key_files(cluster, "saved")]
    for data in [*keys, base64.b64encode(der(key)), ssl.DER_cert_to_PEM_cert(der(key)).encode()]:
        assert NOT_SENT in extract(data), (data, extract(data))

    def has_key(text):
        return page.run(f"""import(document.querySelector('script').src.replace('main.js', 'pem.js'))
            .then(pem => pem.hasPrivateKey({json.dumps(text)}))""")

    for one in (key, (cluster.folder / "saved.sec1.pem").read_text(), openssl("genrsa", "-traditional", 1024)):
        body = "\n".join(one.splitlines()[1:-1])
        wrapped = base64.encodebytes((pem + one).encode()).decode()
        for text in (f"client-key-data: {encoded(one)}", wrapped, f"KEY={body}", body[:-7], json.dumps("\n" + body)):
            assert has_key(text), text
    for data in keys:
        for digits in (base64.b64encode(data).decode(), base64.encodebytes(data).decode()):
            for text in (f"data:\n  keystore: {digits}\nkind: Secret", json.dumps({"file": digits}), f"See {digits}"):
                assert has_key(text), text
    openssh = encoded("openssh-key-v1\0\0\0\0\4none")
    hexadecimal = [f"0x{der(key).hex()}", f"15:40 EC {der(key).hex()}"]
    hexadecimal += [der(key).hex(":").upper(), der(key).hex("\n", -30)]
    for text in (quote(key), quote_plus(key), *hexadecimal, openssh, "{ kty: 'EC', d: 'A' }"):
        assert has_key(text), text
    public = [pem, samples.empty_crl(cluster, "saved-ca"), samples.signing_request(cluster, "saved")]
    public += [base64.b64encode(der(one)).decode() for one in public]
    for text in (*public, encoded(pem), samples.mint(cluster), samples.api_key(cluster, "saved")["token"]):
        assert not has_key(text), text


@flow("text that matches nothing is revoked as a subject or as a certificate only if the user chooses that")
def unmatched_text(desk, cluster):
    first = cluster.members[0]
    pem = samples.certificate(cluster, "nora")
    file = cluster.folder / "nora.crt"
    first.command("trust", "add-certificate", str(file), "--restricted")
    key = samples.api_key(cluster, "mailed")["token"]
    page = desk.admin("revocations")

    def paste(text, expected):
        page.open_dialog("Revoke access")
        page.fill("Subject, name, ID or token", text)
        page.press("Next")
        page.sees(expected)

    paste(openssl("x509", "-in", file, "-noout", "-serial"), "has this serial number")
    assert page.run("document.querySelector('dialog button.primary').disabled")
    page.choose("Revoke instead", 'The certificate "nora"')
    page.press("Next")
    page.sees("Revoke nora?")
    page.press("Cancel")
    paste(f"device_{'0F' * 16}@example.com", "Revoke instead")
    page.press("Cancel")
    paste("Nora", "The similar name “nora”")
    page.press("Cancel")
    paste(openssl("x509", "-in", file, "-text") + f"{key}\n{pem}", "of mailed")
    page.press("Cancel")
    paste(f"acme{key[3:20]} {key[20:-10]}", "it may be incomplete")
    assert "Revoke instead" not in page.text()
    page.press("Cancel")
    paste(f"Please revoke {key} and {pem}", 'skipped: "nora"')
    page.press("Cancel")
    paste(base64.b64encode(der(pem)).decode(), "Revoke nora?")
    page.press("Cancel")

    token = samples.mint(cluster, subject="never-stored")
    for text, choice in (("never-stored", "All tokens"), (f"Please revoke {pem}", "The certificate")):
        paste(text, "Revoke instead")
        page.choose("Revoke instead", choice)
        page.press("Next")
        page.submit("Revoke access")
        page.press("Done")
    assert not first.post("/1.0/tokens/verify", {"token": token})["valid"]
    assert certificates_named(cluster, "nora")[0]["revoked"]
    first.command("trust", "remove", "nora")


@flow("a private key never leaves the browser, whether it is pasted or picked")
def private_keys(desk, cluster):
    first = cluster.members[0]
    pem = samples.certificate(cluster, "erik", is_ca=True)
    key = (cluster.folder / "erik.key").read_text()
    key_files(cluster, "erik")
    page = desk.admin("certificates")
    page.open_dialog("Add certificate")
    page.choose("Access", "Restricted")
    page.submit("Add certificate", {"Name": "erik", "Certificate": pem + key})
    [entry] = certificates_named(cluster, "erik")

    def is_refused(path, button, submit, fields):
        desk.go(page, path)
        page.open_dialog(button)
        if path in ("certificates", "authorities"):
            page.choose("Access", "Restricted")
        for label, value in fields.items():
            page.fill(label, value)
        page.press(submit)
        page.sees(NOT_SENT)
        page.press("Cancel")

    details = f"certificates/{entry['fingerprint']}"
    is_refused(details, "Edit", "Save", {"Replacement certificate": key})
    is_refused(details, "Edit", "Save", {"Description": key})
    is_refused("certificates", "Issue from CSR", "Issue certificate", {"Name": "x", "Certificate signing request": key})
    is_refused("authorities", "Add CA", "Add CA", {"Name": "x", "CA certificate": pem, "CA of the CRL server": key})
    issuer = {"Name": "x", "Issuer URL": f"https://127.0.0.1:{first.port}", "Audience": "x", "CA certificate": key}
    is_refused("issuers", "Add issuer", "Add issuer", issuer)

    desk.go(page, "authorities")
    page.open_dialog("Add CA")
    page.pick("CA certificate", cluster.folder / "erik.p12")
    page.sees(NOT_SENT)
    pick(page, "CA certificate", save(cluster, "erik.pem", (key + pem).encode()))
    assert page.run("document.querySelector('dialog textarea').value") == pem
    page.press("Cancel")

    desk.go(page, "certificates")
    for text in (key, encoded(key)):
        page.fill("Search", text)
        page.press("Search")
        page.sees("This text is a secret")
        page.press("Close")

    body = "\n".join(key.splitlines()[1:-1])
    for text, verdict in ((key, NOT_SENT), (pem + key, "Checks"), (body, NOT_SENT), (f"KEY={body}", NOT_SENT)):
        desk.go(page, "settings")
        desk.go(page, "debugger")
        page.fill("Token", text)
        page.sees(verdict)
        assert key.splitlines()[1] not in page.run("document.querySelector('#token').value"), "the key is displayed"

    desk.go(page, "revocations")
    keystore = base64.b64encode((cluster.folder / "erik.p12").read_bytes()).decode()
    dump = "Private-Key: (256 bit) priv: 0f:1e:2d"
    for text in (key + pem, f"KEY={body}", f"erik.p12: {keystore}", dump, r'{\"kty\": \"EC\", \"d\": \"A\"}'):
        page.open_dialog("Revoke access")
        page.fill("Subject, name, ID or token", text)
        page.press("Next")
        page.sees("credence revoke - < FILE")
        page.press("Cancel")

    page.open_dialog("Revoke access")
    page.fill("Subject, name, ID or token", f"certificate: {der(pem).hex()}")
    page.press("Next")
    page.sees("No credential matches")
    page.fill("Subject, name, ID or token", f"Certificate:\n    Data:\n{pem}")
    page.press("Next")
    page.submit("Revoke access")
    page.press("Done")
    assert certificates_named(cluster, "erik")[0]["revoked"]

    sent = page.sent()
    assert pem.splitlines()[1] in sent, "the requests were not recorded"
    assert not any(line in sent for line in key.splitlines()[1:3]), "the key was sent"
    assert encoded(key)[40:100] not in sent + "".join(page.requested()), "the key was sent in base64"
    assert keystore[40:100] not in sent, "the PKCS #12 file was sent"
    first.command("trust", "remove", "erik")
