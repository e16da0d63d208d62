"""Trusts a root and an issuing CA with one command, and makes the ordinary mistakes."""

import http.client
import json
import ssl
import subprocess
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from functools import partial
from pathlib import Path
from urllib.parse import quote

from cryptography import x509
from generated import REVOKED, SUPERSEDED, GeneratedCA, Identity, as_pem, distribution_points, issuing_point, only_cas
from scenario import SECONDS_TO_WAIT, Scenario

PRINCIPAL_NAME = x509.ObjectIdentifier("1.3.6.1.4.1.311.20.2.3")


class Chains(Scenario):
    def setUp(self) -> None:
        super().setUp()
        self.web = self.web_server()
        self.root_name = self.unique("Root")
        self.root = GeneratedCA(self.directory, self.root_name)
        self.root_url = self.web.publish("/root.crl", self.root.crl(1, {}))
        self.issuing = GeneratedCA(self.directory, self.unique("Issuing"), self.root, self.root_url)
        self.laptop = self.issuing.client("laptop")
        self.phone = self.issuing.client("phone")
        self.chain = self.join("chain.pem", self.issuing.file, self.root.file)
        self.root_crl = self.write("root.crl", self.root.crl(1, {}))
        self.issuing_crl = self.write("issuing.crl", self.issuing.crl(1, {self.laptop: REVOKED}))

    def join(self, name: str, *files: Path) -> Path:
        return self.write(name, b"".join(file.read_bytes() for file in files))

    def trust_with_files(self) -> str:
        return self.trust(self.chain, "--crl", self.root_crl, "--crl", self.issuing_crl)

    def expect_nothing_trusted(self, message: str, *options: str | Path) -> None:
        self.assertIn(message, self.trust(self.chain, *options, exit_code=1))
        self.assertEqual(self.authorities(self.cluster.leader), {})

    def test_urls_find_their_cas(self) -> None:
        url = self.web.publish("/issuing.crl", self.issuing_crl.read_bytes())
        said = self.trust(self.chain, "--project", "orders", "--crl", url, "--crl", self.root_url)
        self.assertEqual(said.count('restricted access to the project "orders"'), 2)
        self.assertIn(f"with 1 revocation. The leader fetches it from {url}", said)
        self.assertEqual({ca["crl_url"] for ca in self.authorities(self.cluster.leader).values()}, {url, self.root_url})
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()

    def test_a_url_in_a_certificate_is_named_and_fetched_only_on_request(self) -> None:
        self.assertIn(f"--crl {self.root_url}", self.trust_with_files())
        self.assertEqual({ca["crl_url"] for ca in self.authorities(self.cluster.leader).values()}, {None})
        said = self.trust(self.chain, "--crl", self.issuing_crl, "--crl", self.root_url)
        self.assertIn(f"The leader fetches it from {self.root_url}", said)

    def test_a_file_with_too_many_crls_is_rejected_whole(self) -> None:
        self.trust_with_files()
        newer = as_pem(self.issuing.crl(2, {self.laptop: REVOKED, self.phone: REVOKED}))
        self.assertIn("more than 256", self.authority("import-crl", self.write("many.crl", newer * 257), exit_code=1))
        self.expect_accepted(self.phone)
        self.authority("import-crl", self.write("enough.crl", newer * 256))
        self.expect_revoked(self.phone)

    def test_mistakes_change_nothing(self) -> None:
        stranger = self.write("stranger.crl", GeneratedCA(self.directory, "Stranger").crl(1, {}))
        self.expect_nothing_trusted("has no CRL", "--crl", self.issuing_crl)
        self.expect_nothing_trusted("signed none of the CRLs", "--crl-url", self.root_url)
        self.expect_nothing_trusted('"Stranger"', "--crl", stranger)
        self.expect_nothing_trusted("contains no CRL", "--crl", self.phone.key)
        self.expect_nothing_trusted("404", "--crl", self.issuing_crl, "--crl", self.root_url + "x")
        said = self.trust(self.chain, "--crl", self.root_crl, "--crl", self.issuing_crl, "--dry-run")
        self.assertIn("Would trust", said)
        self.assertEqual(self.authorities(self.cluster.leader), {})

    def test_crls_that_miss_the_ca_change_nothing(self) -> None:
        both = self.write("both.crl", as_pem(self.root_crl.read_bytes()) + as_pem(self.issuing_crl.read_bytes()))
        for source in (both, self.web.publish("/both.crl", both.read_bytes())):
            self.assertIn("could revoke the chain", self.trust(self.issuing.file, "--crl", source, exit_code=1))
        self.authority("add", self.root.file, "--restricted")
        other = GeneratedCA(self.directory, "Other")
        self.assertIn("signed none of the CRLs", self.trust(other.file, "--crl", self.root_crl, exit_code=1))
        self.assertEqual([ca["crl"] for ca in self.authorities(self.cluster.leader).values()], [None])

    def test_a_bundle_may_have_the_crl_of_an_unrelated_ca(self) -> None:
        other = GeneratedCA(self.directory, "Other", self.root)
        both = self.write("both.crl", as_pem(other.crl(1, {})) + as_pem(self.issuing_crl.read_bytes()))
        self.assertIn('"Other" was skipped', self.trust(self.issuing.file, "--crl", both))
        self.expect_revoked(self.laptop)
        self.expect_no_warning()

    def test_a_url_is_matched_with_every_trusted_ca_above(self) -> None:
        self.authority("add", self.chain, "--restricted", "--crl", self.root_url, "--crl", self.issuing_crl)
        lowest = GeneratedCA(self.directory, self.unique("Lowest"), self.issuing)
        revoking = self.root.crl(2, {self.issuing.identity: REVOKED})
        url = self.web.publish("/all.crl", as_pem(revoking) + as_pem(lowest.crl(1, {})))
        self.assertIn("Its clients are rejected", self.trust(lowest.file, "--crl", url))
        self.assertEqual(self.authorities(self.cluster.leader)[self.root_name]["crl_url"], self.root_url)

    def test_an_overdue_crl_for_cas_is_not_dropped_with_its_revocation(self) -> None:
        overdue = self.root.crl(2, {self.issuing.identity: SUPERSEDED}, only_cas(), lifetime=timedelta(0))
        for_clients = self.root.crl(7, {}, issuing_point(self.root_url, only_clients=True))
        both = self.write("both.crl", as_pem(overdue) + as_pem(for_clients))
        self.trust(self.chain, "--crl", both, "--crl", self.issuing_crl, "--crl-overdue", "warn")
        self.expect_locked_out(self.phone, "clients_rejected")

    def test_a_url_with_the_crl_of_a_roots_unknown_key_changes_nothing(self) -> None:
        self.authority("add", self.root.file, "--restricted", "--crl", self.root_crl)
        rekeyed = self.root.rekeyed()
        url = self.web.publish("/both.crl", as_pem(rekeyed.crl(2, {})) + as_pem(self.issuing_crl.read_bytes()))
        self.assertIn("not signed with the CA's key", self.trust(self.issuing.file, "--crl", url, exit_code=1))
        self.assertNotIn(self.name, self.authorities(self.cluster.leader))

    def test_a_delta_without_its_base_still_revokes(self) -> None:
        delta = self.write("delta.crl", self.issuing.crl(9, {self.phone: REVOKED}, x509.DeltaCRLIndicator(7)))
        said = self.trust(self.chain, "--crl", self.root_crl, "--crl", self.issuing_crl, "--crl", delta)
        self.assertRegex(said, "WARNING: .*needs the CA's complete CRL with number 7")
        self.expect_revoked(self.laptop, self.phone)

    def test_a_retry_with_an_idempotency_key_succeeds(self) -> None:
        body = {"certificate": self.root.file.read_text(), "restricted": True, "crl_urls": [self.root_url]}
        url = "http://localhost/1.0/authorities"
        request = ("-H", f"Idempotency-Key: {self.directory.name}-retry", "--json", json.dumps(body), url)
        for _ in range(2):
            socket = ("--unix-socket", self.cluster.leader.socket_path)
            subprocess.run(["curl", "--silent", "--fail", *socket, *request], check=True, capture_output=True)
        self.assertEqual([ca["crl_url"] for ca in self.authorities(self.cluster.leader).values()], [self.root_url])

    def test_a_root_has_one_crl_for_cas_and_one_for_clients(self) -> None:
        direct = self.root.client("direct")
        for_clients = self.root.crl(7, {direct: REVOKED}, issuing_point(self.root_url, only_clients=True))
        both = self.write("both.crl", as_pem(self.root.crl(1, {}, only_cas())) + as_pem(for_clients))
        self.trust(self.chain, "--crl", both, "--crl", self.issuing_crl)
        self.authority("import-crl", both, self.issuing_crl)
        self.expect_revoked(self.laptop, direct)
        self.expect_accepted(self.phone, self.root.client("other"))
        self.expect_no_warning()

        self.authority(
            "import-crl", self.write("cas.crl", self.root.crl(2, {self.issuing.identity: SUPERSEDED}, only_cas()))
        )
        self.expect_locked_out(self.phone, "clients_rejected")

    def test_first_crls_take_effect_together(self) -> None:
        self.trust(self.chain)
        self.expect_accepted(self.laptop, self.phone)
        context = ssl.create_default_context(cadata=self.cluster_ca)
        context.load_cert_chain(self.phone.certificate, self.phone.key)
        port = self.cluster.leader.port
        connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=SECONDS_TO_WAIT)
        statuses = set()
        with closing(connection), ThreadPoolExecutor() as pool:
            importing = pool.submit(self.authority, "import-crl", self.root_crl, self.issuing_crl)
            while not importing.done():
                connection.request("GET", "/1.0/certificates")
                response = connection.getresponse()
                response.read()
                statuses.add(response.status)
            importing.result()
        self.assertEqual(statuses - {503}, {200})
        self.expect_status("current")
        self.expect_revoked(self.laptop)

    def test_a_rejected_first_crl_locks_no_client_out(self) -> None:
        self.trust(self.chain)
        overdue = self.write("overdue.crl", self.root.crl(1, {}, lifetime=timedelta(0)))
        self.assertIn("is not active until", self.authority("import-crl", overdue, self.issuing_crl, exit_code=1))
        self.expect_accepted(self.phone)
        self.expect_revoked(self.laptop)

        self.authority("import-crl", self.root_crl, self.issuing_crl)
        self.expect_status("current")
        self.expect_accepted(self.phone)
        self.expect_revoked(self.laptop)

    def test_each_url_is_downloaded_once(self) -> None:
        delta_url = self.web.publish(
            "/delta.crl", self.issuing.crl(2, {self.laptop: REVOKED}, x509.DeltaCRLIndicator(1))
        )
        base = self.issuing.crl(1, {}, x509.FreshestCRL(distribution_points(delta_url)), age=timedelta(minutes=1))
        url = self.web.publish("/both.crl", as_pem(self.root_crl.read_bytes()) + as_pem(base))
        # The leader's schedule starts when a CA is committed, so only earlier requests are the command's.
        early: Counter[str] = Counter()

        def count(path: str) -> None:
            if self.name not in self.authorities(self.cluster.leader):
                early[path] += 1

        self.web.before_response = {path: partial(count, path) for path in ("/both.crl", "/delta.crl")}
        self.trust(self.chain, "--crl", url, "--crl", url)
        self.assertEqual(early, {"/both.crl": 1, "/delta.crl": 1})
        self.expect_revoked(self.laptop)

    def test_a_chain_is_removed_from_the_bottom_without_force(self) -> None:
        for_cas = self.write("cas.crl", self.root.crl(1, {}, only_cas()))
        self.trust(self.chain, "--project", "orders", "--crl", for_cas, "--crl", self.issuing_crl)
        self.authority("add", GeneratedCA(self.directory, "Other").file, "--no-restricted")
        self.assertIn("may be trusted through", self.authority("remove", self.name, exit_code=1))
        self.authority("remove", "Other")
        self.authority("edit", self.root_name, "--crl-overdue", "warn")
        self.assertIn("may be trusted through", self.authority("remove", self.name, exit_code=1))
        self.authority("edit", self.root_name, "--crl-overdue", "refuse")
        self.authority("remove", self.name)
        self.authority("remove", self.root_name)
        self.assertEqual(self.authorities(self.cluster.leader), {})

    def test_an_overdue_crl_for_cas_does_not_block_the_complete_one(self) -> None:
        overdue = as_pem(self.issuing.crl(2, {}, only_cas(), lifetime=timedelta(0)))
        url = self.web.publish("/both.crl", as_pem(self.issuing_crl.read_bytes()) + overdue)
        self.trust(self.issuing.file, "--crl-url", url)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

    def test_removals_are_accepted_for_one_ca_at_a_time(self) -> None:
        self.trust_with_files()
        empty = self.write("empty.crl", self.issuing.crl(2, {}))
        said = self.authority("import-crl", "--accept-removals", empty, self.root_crl, exit_code=1)
        self.assertIn("several CAs", said)
        self.expect_revoked(self.laptop)

    def test_a_crl_inside_a_pkcs7_file_is_imported(self) -> None:
        bundle = self.directory / "chain.p7b"
        inputs = ("-inform", "DER", "-in", self.issuing_crl, "-certfile", self.chain)
        subprocess.run(["openssl", "crl2pkcs7", *inputs, "-out", bundle], check=True)
        self.assertIn("has no CRL", self.trust(bundle, exit_code=1))
        self.trust(bundle, "--crl", self.root_crl)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

    def test_the_base64_download_of_ad_cs_is_read(self) -> None:
        pem = subprocess.check_output(["openssl", "crl2pkcs7", "-nocrl", "-certfile", self.chain])
        self.trust(self.write("certnew.p7b", pem.replace(b" PKCS7-", b" CERTIFICATE-").replace(b"\n", b"\r\n")))
        self.assertEqual(set(self.authorities(self.cluster.leader)), {self.name, self.root_name})
        self.expect_accepted(self.phone)

    def test_a_repetition_finishes_the_chain_but_changes_no_setting(self) -> None:
        self.authority("add", self.root.file, "--restricted")
        self.trust_with_files()
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.assertIn("already trusted", self.trust(self.chain, "--project", "orders", exit_code=1))
        self.assertEqual(self.record()["projects"], [])

    def test_a_bundle_needs_no_name_and_a_name_reports_the_rest(self) -> None:
        self.trust_with_files()
        newer = as_pem(self.issuing.crl(2, {self.laptop: REVOKED, self.phone: REVOKED}))
        bundle = self.write("bundle.crl", newer + as_pem(self.root.crl(2, {})))
        said = self.authority("import-crl", self.root_name, bundle)
        self.assertIn('WARNING: The CRL of CA "NAME" in the file was skipped', said)
        self.expect_accepted(self.phone)

        # The root's overdue CRL must not hold up the revocation.
        overdue = self.write("overdue.crl", self.root.crl(3, {}, lifetime=timedelta(0)))
        said = self.authority("import-crl", overdue, self.write("newer.crl", newer), exit_code=1)
        self.assertIn('Only the CRL of CA "NAME" was imported', said)
        self.expect_revoked(self.phone)

    def test_a_project_restricts_each_new_credential(self) -> None:
        def is_restricted(noun: str, name: str) -> bool:
            return json.loads(self.run_on_follower(noun, "show", name, "--format", "json").stdout)["restricted"]

        self.authority("add", self.issuing.file, "--name", "plain", "--project", "orders")
        self.authority("add", self.root.file, "--name", "open", "--admin")
        self.credence("trust", "add-certificate", self.phone.certificate, "--project", "orders")
        self.credence("trust", "issue", "--name", "till", "--out", self.directory / "till", "--project", "orders")
        self.credence("trust", "add", "kiosk", "--project", "orders")
        self.assertEqual([is_restricted("authority", name) for name in ("plain", "open")], [True, False])
        self.assertEqual([is_restricted("trust", name) for name in ("phone", "till")], [True, True])
        [token] = json.loads(self.run_on_follower("trust", "list-tokens", "--format", "json").stdout)
        self.assertTrue(token["metadata"]["request"]["restricted"])
        self.assertEqual(self.warnings, [])
        said = self.authority("add", self.root.file, "--project", "orders", "--if-not-exists", exit_code=1)
        self.assertIn("administrator", said)

    def test_an_entry_below_an_untrusted_intermediate_gets_a_warning(self) -> None:
        self.trust(self.root.file, "--crl", self.root_crl)
        full_chain = self.join("full.pem", self.laptop.certificate, self.issuing.file)
        self.assertIn("stays accepted", self.credence("trust", "add-certificate", full_chain, "--restricted"))

    def test_a_proxy_gets_the_user_principal_name_only_on_request(self) -> None:
        def ask(client: Identity, query: str) -> tuple[int, str | None]:
            headers = {"Cert": quote(client.certificate.read_text())}
            path = f"/auth/certificate/cert?project=office&consistency=linearizable{query}"
            response = self.get(self.cluster.leader, path, headers)
            return response.status, response.getheader("X-Auth-Name")

        def card(name: str, *principals: bytes) -> Identity:
            names = [x509.OtherName(PRINCIPAL_NAME, b"\x0c" + bytes([len(text)]) + text) for text in principals]
            return self.issuing.client(name, x509.SubjectAlternativeName(names))

        self.trust(self.issuing.file, "--project", "office")
        john = card("john", b"jsmith2@corp.example")
        self.assertEqual(ask(john, ""), (200, "john"))
        self.assertEqual(ask(john, "&name=upn"), (200, "jsmith2@corp.example"))
        self.assertEqual(ask(john, "&name=email"), (400, None))
        entry = card("entry", b"admin@corp.example")
        self.credence("trust", "add-certificate", entry.certificate, "--project", "office")
        for client in (self.phone, entry, card("two", b"a@corp", b"b@corp"), card("trick", b"admin@corp\0x")):
            self.assertEqual(ask(client, "&name=upn"), (403, None), client.certificate.stem)
