"""Trusts a root and an issuing CA with one command, and makes the ordinary mistakes."""

import json
import subprocess
from datetime import timedelta
from pathlib import Path
from urllib.parse import quote

from cryptography import x509
from generated import REVOKED, GeneratedCA, Identity, as_pem, issuing_point, only_cas
from scenario import Scenario

PRINCIPAL_NAME = x509.ObjectIdentifier("1.3.6.1.4.1.311.20.2.3")


class Chains(Scenario):
    def setUp(self) -> None:
        super().setUp()
        self.web = self.web_server()
        # The cluster keeps the revocations of a removed CA, and would report the next one of that name.
        self.root_name = f"Root {self.directory.name}"
        self.root = GeneratedCA(self.directory, self.root_name)
        self.root_url = self.web.publish("/root.crl", self.root.crl(1, {}))
        self.issuing = GeneratedCA(self.directory, f"Issuing {self.directory.name}", self.root, self.root_url)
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
        lowest = GeneratedCA(self.directory, f"Lowest {self.directory.name}", self.issuing)
        revoking = self.root.crl(2, {Identity(self.issuing.file, self.issuing.file): REVOKED})
        url = self.web.publish("/all.crl", as_pem(revoking) + as_pem(lowest.crl(1, {})))
        self.assertIn("Its clients are rejected", self.trust(lowest.file, "--crl", url))
        self.assertEqual(self.authorities(self.cluster.leader)[f"Root {self.directory.name}"]["crl_url"], self.root_url)

    def test_an_overdue_crl_for_cas_is_not_dropped_with_its_revocation(self) -> None:
        issuing = Identity(self.issuing.file, self.issuing.file)
        overdue = self.root.crl(2, {issuing: REVOKED}, only_cas(), lifetime=timedelta(0))
        for_clients = self.root.crl(7, {}, issuing_point(self.root_url, only_clients=True))
        both = self.write("both.crl", as_pem(overdue) + as_pem(for_clients))
        options = ("--crl", both, "--crl", self.issuing_crl, "--crl-overdue", "warn")
        self.expect_nothing_trusted("cannot be combined", *options)

    def test_a_url_with_the_crl_of_a_roots_unknown_key_changes_nothing(self) -> None:
        self.authority("add", self.root.file, "--restricted", "--crl", self.root_crl)
        (self.directory / "new").mkdir()
        rekeyed = GeneratedCA(self.directory / "new", f"Root {self.directory.name}")
        url = self.web.publish("/both.crl", as_pem(rekeyed.crl(2, {})) + as_pem(self.issuing_crl.read_bytes()))
        self.assertIn("not signed with the CA's key", self.trust(self.issuing.file, "--crl", url, exit_code=1))
        self.assertNotIn(self.name, self.authorities(self.cluster.leader))

    def test_crls_that_cannot_be_combined_change_nothing(self) -> None:
        files = ("--crl", self.root_crl, "--crl", self.issuing_crl)
        issuing = Identity(self.issuing.file, self.issuing.file)
        for_cas = self.root.crl(2, {issuing: REVOKED}, only_cas())
        delta = self.issuing.crl(9, {self.phone: REVOKED}, x509.DeltaCRLIndicator(7))
        for further in (for_cas, delta):
            self.expect_nothing_trusted("cannot be combined", *files, "--crl", self.write("further.crl", further))

    def test_a_retry_with_an_idempotency_key_succeeds(self) -> None:
        body = {"certificate": self.root.file.read_text(), "restricted": True, "crl_urls": [self.root_url]}
        url = "http://localhost/1.0/authorities"
        request = ("-H", f"Idempotency-Key: {self.directory.name}-retry", "--json", json.dumps(body), url)
        for _ in range(2):
            socket = ("--unix-socket", self.cluster.leader.socket_path)
            subprocess.run(["curl", "--silent", "--fail", *socket, *request], check=True, capture_output=True)
        self.assertEqual([ca["crl_url"] for ca in self.authorities(self.cluster.leader).values()], [self.root_url])

    def test_a_root_with_two_crls_uses_the_one_for_cas(self) -> None:
        for_clients = self.root.crl(7, {}, issuing_point(self.root_url, only_clients=True))
        both = self.write("both.crl", as_pem(self.root.crl(1, {}, only_cas())) + as_pem(for_clients))
        self.trust(self.chain, "--crl", both, "--crl", self.issuing_crl)
        self.authority("import-crl", both, self.issuing_crl)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()

    def test_a_roots_crl_for_clients_can_be_replaced_from_the_same_file(self) -> None:
        for_clients = self.root.crl(7, {}, issuing_point(self.root_url, only_clients=True))
        both = self.write("both.crl", as_pem(self.root.crl(1, {}, only_cas())) + as_pem(for_clients))
        self.trust(self.chain)
        self.assertIn("CAs below this one need", self.authority("import-crl", self.root_name, both))
        self.assertIn("import-crl --moved", self.authority("import-crl", self.issuing_crl))
        self.assertIn("--moved", self.authority("import-crl", both, exit_code=1))
        self.authority("import-crl", "--moved", self.root_name, both)
        self.expect_accepted(self.phone)

    def test_a_skipped_crl_with_revocations_is_refused_or_stays_reported(self) -> None:
        for_clients = self.root.crl(
            7, {self.root.client("direct"): REVOKED}, issuing_point(self.root_url, only_clients=True)
        )
        both = self.write("both.crl", as_pem(self.root.crl(1, {}, only_cas())) + as_pem(for_clients))
        self.expect_nothing_trusted("cannot be combined", "--crl", both, "--crl", self.issuing_crl)
        self.trust(self.chain)
        self.authority("import-crl", both, self.issuing_crl)
        self.assertIn("partial", {ca["crl_status"] for ca in self.authorities(self.cluster.leader).values()})

    def test_a_url_whose_crl_would_be_displaced_changes_nothing(self) -> None:
        url = self.web.publish("/cas.crl", self.root.crl(5, {}, only_cas()))
        self.expect_nothing_trusted(
            "cannot be combined", "--crl", url, "--crl", self.root_crl, "--crl", self.issuing_crl
        )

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

    def test_restored_says_when_it_cannot_apply(self) -> None:
        self.trust_with_files()
        said = self.authority("import-crl", "--restored", self.issuing_crl, self.root_crl, exit_code=1)
        self.assertIn("several CAs", said)
        self.assertIn("was active already", self.authority("import-crl", "--restored", self.issuing_crl))

    def test_a_crl_inside_the_chain_file_is_reported(self) -> None:
        bundle = self.directory / "chain.p7b"
        inputs = ("-inform", "DER", "-in", self.issuing_crl, "-certfile", self.chain)
        subprocess.run(["openssl", "crl2pkcs7", *inputs, "-out", bundle], check=True)
        self.assertIn("was not imported; run `openssl pkcs7", self.trust(bundle))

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
        said = self.authority("import-crl", f"Root {self.directory.name}", bundle)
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
            response = self.get(self.cluster.leader, f"/auth/certificate/cert?consistency=linearizable{query}", headers)
            return response.status, response.getheader("X-Auth-Name")

        def card(name: str, *principals: bytes) -> Identity:
            names = [x509.OtherName(PRINCIPAL_NAME, b"\x0c" + bytes([len(text)]) + text) for text in principals]
            return self.issuing.client(name, x509.SubjectAlternativeName(names))

        self.trust(self.issuing.file)
        john = card("john", b"jsmith2@corp.example")
        self.assertEqual(ask(john, ""), (200, "john"))
        self.assertEqual(ask(john, "&name=upn"), (200, "jsmith2@corp.example"))
        self.assertEqual(ask(john, "&name=email"), (400, None))
        entry = card("entry", b"admin@corp.example")
        self.credence("trust", "add-certificate", entry.certificate, "--restricted")
        for client in (self.phone, entry, card("two", b"a@corp", b"b@corp"), card("trick", b"admin@corp\0x")):
            self.assertEqual(ask(client, "&name=upn"), (403, None), client.certificate.stem)
