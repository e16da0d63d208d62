"""Results on which scripts that import CRLs depend."""

import time

from generated import REVOKED, issuing_point
from scenario import GeneratedScenario


class ImportScripts(GeneratedScenario):
    def test_dry_run_warns_about_a_narrow_scope(self) -> None:
        self.trust(self.ca.file)
        file = self.write("narrow.crl", self.ca.crl(1, {}, issuing_point(self.web.url("/a.crl"))))
        said = self.authority("import-crl", self.name, file, "--dry-run")
        self.assertRegex(said, "WARNING: .*another distribution point")
        self.assertRegex(self.authority("import-crl", self.name, file), "NOTE: .*another distribution point")

    def test_lower_number_has_an_error_code(self) -> None:
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(5, {}))
        # The next CRL must have a later thisUpdate, which has whole seconds.
        time.sleep(1)
        file = self.write("lower.crl", self.ca.crl(3, {}))
        said = self.authority("import-crl", self.name, file, "--format", "json", exit_code=1)
        self.assertIn("revocation_list_older", said)

    def test_summary_says_that_a_fetch_is_pending(self) -> None:
        said = self.trust(self.ca.file, "--crl-url", self.web.url("/missing.crl"))
        self.assertIn("Its CRL has not been fetched yet", said)

    def test_summary_says_that_the_crl_of_a_returning_ca_is_missing(self) -> None:
        self.assertIn("It has no CRL, so only `credence revoke`", self.trust(self.ca.file))
        self.import_crl(self.ca.crl(1, {self.laptop: REVOKED}))
        self.authority("remove", self.name)
        self.assertIn("Its CRL is missing", self.trust(self.ca.file))
