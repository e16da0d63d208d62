"""The status of trusted CAs and of their certificates."""

import json

import samples
from flow import flow


@flow("a chain is added with its CRLs, and without a name")
def chain_with_lists(desk, cluster):
    root = cluster.folder / "holding"
    root_pem = samples.certificate(cluster, "holding", is_ca=True)
    issuing = cluster.folder / "branch"
    files = ("-keyout", f"{issuing}.key", "-out", f"{issuing}.crt")
    samples.openssl(
        "req", "-x509", *samples.NEW_KEY, *files, "-subj", "/CN=branch", "-CA", f"{root}.crt", "-CAkey", f"{root}.key"
    )
    chain = issuing.with_suffix(".crt").read_text() + root_pem
    lists = samples.empty_crl(cluster, "branch") + samples.empty_crl(cluster, "holding")

    page = desk.admin("authorities")
    page.open_dialog("Add CA")
    page.choose("Access", "Restricted")
    page.submit("Add CA", {"CA certificate": chain, "Projects": "orders", "CRL files": lists})
    page.sees("CRL with 0 revocations")
    page.press("Done")
    first = cluster.members[0]
    for name in ("branch", "holding"):
        added = json.loads(first.command("authority", "show", name, "--format", "json"))
        assert (added["projects"], added["crl_status"], added["problems"]) == (["orders"], "current", []), added
    desk.go(page, "settings")
    first.command("authority", "remove", "branch", "--force")
    first.command("authority", "remove", "holding")


@flow("a CRL in the CA's file is imported, its revocations are kept, and an edit keeps ignore-delta")
def kept_revocations(desk, cluster):
    first = cluster.members[0]
    samples.certificate(cluster, "foundry", is_ca=True)
    base = cluster.folder / "foundry"
    base.with_suffix(".crl").write_text(samples.crl(cluster, "foundry", number=1, serials=["0A", "0B"]))
    bundle = ("-certfile", f"{base}.crt", "-in", f"{base}.crl", "-outform", "der", "-out", f"{base}.p7b")
    samples.openssl("crl2pkcs7", *bundle)

    page = desk.admin("authorities")
    page.open_dialog("Add CA")
    page.choose("Access", "Restricted")
    page.pick("CA certificate", base.with_suffix(".p7b"))
    page.until("the file is read", "document.querySelector('dialog textarea').value.includes('X509 CRL')")
    page.choose("When the CRL is overdue or missing", "Reject, but do not require delta CRLs")
    page.submit("Add CA")
    page.sees("CRL with 2 revocations")
    page.press("Done")

    page.press("foundry")
    page.sees("Reject, but do not require delta CRLs")
    assert "earlier CRLs" not in page.text()
    page.open_dialog("Import CRL")
    page.submit("Import", {"CRL": samples.crl(cluster, "foundry", number=2, serials=["0B"])})
    page.sees("keeps 1 revocation")
    page.press("Done")
    page.sees("Still revoked by earlier CRLs")

    page.open_dialog("Edit")
    assert page.run("document.getElementById('field-crlOverdue').value") == "ignore-delta"
    page.submit("Save", {"Description": "Castings"})
    stored = json.loads(first.command("authority", "show", "foundry", "--format", "json"))
    assert (stored["description"], stored["crl_overdue"]) == ("Castings", "ignore-delta"), stored
    desk.go(page, "settings")
    first.command("authority", "remove", "foundry")


@flow("a CA without its CRL is shown as blocked, and so is its certificate")
def blocked_authority(desk, cluster):
    first = cluster.members[0]
    authority = cluster.folder / "plant"
    pem = samples.certificate(cluster, "plant", is_ca=True)
    issuer = ("-CA", f"{authority}.crt", "-CAkey", f"{authority}.key", "-addext", "basicConstraints=CA:FALSE")
    client = samples.openssl("req", "-x509", *samples.NEW_KEY, "-keyout", "/dev/null", "-subj", "/CN=valve", *issuer)
    first.post("/1.0/certificates", {"name": "valve", "type": "client", "restricted": True, "certificate": client})
    [entry] = samples.certificates_named(cluster, "valve")

    page = desk.admin("authorities")
    page.open_dialog("Add CA")
    page.choose("Access", "Restricted")
    # The member's own port speaks TLS, so the fetch fails.
    url = f"http://127.0.0.1:{first.port}/plant.crl"
    page.submit("Add CA", {"Name": "plant", "CA certificate": pem, "CRL URL": url})
    page.sees("its clients are rejected")
    page.press("Done")
    page.sees("Rejected now")

    desk.go(page, f"certificates/{entry['fingerprint']}")
    page.sees("Blocked")
    page.sees("has not been fetched")

    desk.go(page, "")
    page.open_dialog("Import CRL")
    page.sees("Import a CRL for plant")
    page.press("Cancel")
    page.press("Show CA")
    page.sees("Certificate revocation list")

    desk.go(page, "authorities")
    page.press("plant")
    page.sees("cannot fetch its CRL")
    page.open_dialog("Import CRL")
    page.submit("Import", {"CRL": samples.empty_crl(cluster, "plant")})
    page.sees("accepted again")
    page.press("Done")
    page.sees("Fetch failed")

    command = "credence authority remove 'plant`s'\\''`'"
    advice = json.dumps(f"""The CA's name is "plant`s'`". Run `{command}` now.""")
    shown = page.run(f"""import(document.querySelector('script').src.replace('main.js', 'certificate-status.js'))
        .then(status => status.withCommands({advice}).map(part => part.textContent ?? part))""")
    assert command in shown and "plant`s'`" in "".join(shown), shown
    # The CA's page refreshes itself, and would request the removed CA.
    desk.go(page, "settings")
    first.command("authority", "remove", "plant")
    first.command("trust", "remove", "valve")
