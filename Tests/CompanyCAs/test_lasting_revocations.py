"""A revoked client and a revoked CA stay revoked, until an administrator says otherwise."""

import re
from datetime import timedelta
from pathlib import Path

from generated import ON_HOLD, REVOKED, SUPERSEDED, GeneratedCA, as_pem
from scenario import GeneratedScenario


class RevokedClients(GeneratedScenario):
    def test_omitted_revocation_stays_until_removals_are_accepted(self) -> None:
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(5, {self.laptop: REVOKED}, age=timedelta(minutes=1)))
        restored = self.ca.crl(3, {self.phone: REVOKED})
        self.assertRegex(self.import_crl(restored), "NOTE: .*keeps 1 revocation that the new CRL omits")
        self.expect_revoked(self.laptop, self.phone)
        self.assertEqual([self.record()["crl"][field] for field in ("entries", "kept_entries")], [1, 1])
        self.expect_no_warning()

        self.assertRegex(self.import_crl(restored, "--accept-removals", "--dry-run"), "WARNING: .*undoes 1 revocation")
        self.expect_revoked(self.laptop)
        self.assertRegex(self.import_crl(restored, "--accept-removals"), "WARNING: .*undoes 1 revocation")
        self.expect_accepted(self.laptop)
        self.expect_revoked(self.phone)

    def test_only_a_hold_is_released(self) -> None:
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(1, {self.laptop: SUPERSEDED, self.phone: ON_HOLD}))
        self.import_crl(self.ca.crl(2, {self.laptop: ON_HOLD, self.phone: ON_HOLD}))
        self.expect_revoked(self.laptop, self.phone)
        self.import_crl(self.ca.crl(3, {}))
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

    def test_new_key_needs_a_crl_if_its_predecessor_had_one(self) -> None:
        self.authority("add", self.ca.file, "--restricted", "--crl", self.write("old.crl", self.ca.crl(1, {})))
        successor = self.ca.rekeyed()
        lost = successor.client("lost")
        self.assertIn("previous key had one", self.trust(successor.file))
        self.expect_locked_out(lost, "crl_missing")
        self.assertEqual(self.connect(self.cluster.leader, self.phone), 200)

        self.import_crl(successor.crl(1, {lost: REVOKED}))
        self.expect_revoked(lost)
        self.expect_accepted(self.phone, successor.client("tablet"))

    def test_crl_inside_the_file_of_the_ca_is_imported(self) -> None:
        self.trust(self.write("ca.pem", self.ca.file.read_bytes() + as_pem(self.ca.crl(1, {self.laptop: REVOKED}))))
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()


class RevokedCAs(GeneratedScenario):
    def revoke(self, certificate: Path) -> str:
        """Returns the ID of the revocation."""
        done = self.run_on_follower("revoke", certificate)
        self.assertEqual(done.returncode, 0, done.stderr)
        return re.findall(r"revoke undo (\d+)", done.stdout + done.stderr)[0]

    def test_removing_the_revoked_certificate_does_not_free_its_renewal(self) -> None:
        self.authority("add", self.ca.file, "--name", "old", "--restricted")
        self.trust(self.ca.renewed())
        revocation = self.revoke(self.ca.file)
        self.authority("remove", "old")
        self.expect_locked_out(self.laptop, "revoked")

        self.credence("revoke", "undo", revocation)
        self.expect_accepted(self.laptop)

    def test_file_of_a_certificate_that_is_not_stored_revokes_its_ca(self) -> None:
        self.trust(self.ca.file)
        self.revoke(self.ca.renewed())
        self.expect_locked_out(self.laptop, "revoked")

    def test_removed_ca_returns_only_after_an_undo(self) -> None:
        self.trust(self.ca.file)
        revocation = self.revoke(self.ca.file)
        self.authority("remove", self.name)
        renewed = self.ca.renewed()
        self.assertIn(f"revoke undo {revocation}", self.trust(renewed, exit_code=1))
        self.assertEqual(self.authorities(self.cluster.leader), {})
        self.authority("add", self.ca.rekeyed().file, "--restricted")

        self.credence("revoke", "undo", revocation)
        self.trust(renewed)
        self.expect_accepted(self.laptop)

    def test_its_certificates_get_no_trust_store_entry(self) -> None:
        self.trust(self.ca.file)
        entry = self.unique("entry")
        self.credence("trust", "add-certificate", self.phone.certificate, "--name", entry, "--restricted")
        self.addCleanup(self.credence, "trust", "remove", entry)
        advice = f"revoke undo {self.revoke(self.ca.file)}"
        for certificate in (self.ca.renewed(), self.laptop.certificate):
            self.assertIn(advice, self.credence("trust", "add-certificate", certificate, "--restricted", exit_code=1))
            self.assertIn(advice, self.credence("trust", "edit", entry, "--certificate", certificate, exit_code=1))
        self.expect_locked_out(self.laptop, "revoked")
        self.assertEqual(self.connect(self.cluster.leader, self.phone), 200)

    def test_parent_ends_every_certificate_only_for_a_compromise(self) -> None:
        issuing = GeneratedCA(self.directory, self.unique("Issuing"), self.ca)
        tablet = issuing.client("tablet")
        crls = self.write("all.crl", as_pem(self.ca.crl(1, {})) + as_pem(issuing.crl(1, {})))
        chain = self.write("chain.pem", issuing.file.read_bytes() + self.ca.file.read_bytes())
        self.authority("add", chain, "--name", "old", "--restricted", "--crl", crls)
        self.trust(issuing.renewed())
        self.authority("import-crl", self.write("root.crl", self.ca.crl(2, {issuing.identity: SUPERSEDED})))
        self.expect_accepted(tablet)

        said = self.authority("import-crl", self.write("root.crl", self.ca.crl(3, {issuing.identity: REVOKED})))
        self.assertIn("listed as compromised", said)
        self.expect_locked_out(tablet, "clients_rejected")
        self.assertIn("listed as compromised", self.trust(issuing.renewed(), exit_code=1))
        for name in ("old", self.ca.name):
            self.authority("remove", "--force", name)
            self.expect_locked_out(tablet, "revoked")
