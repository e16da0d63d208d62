"""Results on which scripts that import CRLs depend."""

from datetime import timedelta

from cryptography import x509
from generated import REVOKED, issuing_point
from scenario import GeneratedScenario


class ImportScripts(GeneratedScenario):
    def test_dry_run_and_import_both_name_a_narrow_scope(self) -> None:
        self.trust(self.ca.file)
        file = self.write("narrow.crl", self.ca.crl(1, {}, issuing_point(self.web.url("/a.crl"))))
        said = self.authority("import-crl", self.name, file, "--dry-run")
        self.assertRegex(said, "NOTE: .*another distribution point")
        self.assertRegex(self.authority("import-crl", self.name, file), "NOTE: .*another distribution point")

    def test_older_crl_has_an_error_code(self) -> None:
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(5, {}))
        older = self.ca.crl(6, {}, age=timedelta(minutes=1))
        self.assertIn("revocation_list_older", self.import_crl(older, "--format", "json", exit_code=1))

    def test_large_files_are_refused_before_they_exhaust_the_memory(self) -> None:
        padding = x509.UnrecognizedExtension(x509.ObjectIdentifier("2.999.1"), bytes(33 << 20))
        file = self.write("large.crl", self.ca.crl(1, {}, padding))
        self.launcher = ("prlimit", "--core=0", f"--as={2 << 30}")
        self.assertIn("64 MiB", self.trust(self.ca.file, *["--crl", file] * 32, exit_code=1))
        self.trust(self.ca.file)
        self.assertIn("64 MiB", self.authority("import-crl", *[file] * 32, exit_code=1))
        self.import_crl(self.ca.crl(1, {self.laptop: REVOKED}))
        self.expect_revoked(self.laptop)

    def test_summary_says_that_a_fetch_is_pending(self) -> None:
        said = self.trust(self.ca.file, "--crl-url", self.web.url("/missing.crl"))
        self.assertIn("Its CRL has not been fetched yet", said)

    def test_summary_says_that_the_crl_of_a_returning_ca_is_missing(self) -> None:
        self.assertIn("It has no CRL, so only `credence revoke`", self.trust(self.ca.file))
        self.import_crl(self.ca.crl(1, {self.laptop: REVOKED}))
        self.authority("remove", self.name)
        self.assertIn("Its CRL is missing", self.trust(self.ca.file))
