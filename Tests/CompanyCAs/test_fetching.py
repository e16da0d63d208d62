"""Conditional requests, redirects, TLS, partitions, and the sources of revocations that are not supported."""

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509 import ocsp
from generated import ON_HOLD, REVOKED, Entries, GeneratedCA, Identity, as_pem, distribution_points, issuing_point
from scenario import GeneratedScenario


class ConditionalRequests(GeneratedScenario):
    def test_change_is_noticed_after_not_modified(self) -> None:
        # Two CAs share the wait for the schedule.
        dated_ca = GeneratedCA(self.directory, "Dated CA")
        tablet = dated_ca.client("tablet")
        tagged = self.web.publish("/tagged", self.ca.crl(1, {}), {"ETag": '"1"'})
        dated = self.web.publish("/dated", dated_ca.crl(1, {}), {"Last-Modified": "Mon, 01 Jan 2024 00:00:00 GMT"})
        self.trust(self.ca.file, "--crl-url", tagged, "--crl-refresh", "10s")
        self.authority("add", dated_ca.file, "--restricted", "--crl-url", dated, "--crl-refresh", "10s")

        self.wait_until("a request has If-None-Match", lambda: ("/tagged", 304) in self.web.log)
        self.wait_until("a request has If-Modified-Since", lambda: ("/dated", 304) in self.web.log)
        self.expect_accepted(self.laptop, tablet)
        for record in self.authorities(self.cluster.leader).values():
            self.assertIsNone(record["crl_fetch"]["error"])

        next_day = {"Last-Modified": "Tue, 02 Jan 2024 00:00:00 GMT"}
        self.web.publish("/tagged", self.ca.crl(2, {self.laptop: REVOKED}), {"ETag": '"2"'})
        self.web.publish("/dated", dated_ca.crl(2, {tablet: REVOKED}), next_day)
        self.wait_for_revocation(self.laptop)
        self.wait_for_revocation(tablet)
        self.expect_revoked(self.laptop, tablet)
        self.expect_accepted(self.phone)


class WithCurrentCRL(GeneratedScenario):
    """The current CRL revokes the laptop. The next one would also revoke the phone."""

    def setUp(self) -> None:
        super().setUp()
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(1, {self.laptop: REVOKED}))
        self.next_crl = self.ca.crl(2, {self.laptop: REVOKED, self.phone: REVOKED})

    def expect_failed_fetch(self, url: str, cause: str) -> None:
        self.assertRegex(self.edit("--crl-url", url), cause)
        self.assertRegex(self.fetch_crl(exit_code=1), cause)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)


class Redirects(WithCurrentCRL):
    def test_three_are_followed_but_not_four(self) -> None:
        target = self.web_server(self.system_ca.server()).publish("/crl", self.next_crl)
        self.web.redirect("/pki/1", target, 308)
        self.web.redirect("/pki/2", "1", 307)
        self.web.redirect("/3", "/pki/2", 302)
        self.expect_failed_fetch(self.web.redirect("/4", "/3"), "redirect")

        self.edit("--crl-url", self.web.url("/3"))
        self.expect_revoked(self.phone)

    def test_loop_fails(self) -> None:
        self.expect_failed_fetch(self.web.redirect("/crl", self.web.url("/crl")), "redirect")

    def test_ldap_is_not_followed(self) -> None:
        self.expect_failed_fetch(self.web.redirect("/crl", f"ldap://127.0.0.1:{self.web.server_port}/CN=ca"), "LDAP")

    def test_url_with_credentials_is_not_followed(self) -> None:
        other = self.web_server()
        target = other.publish("/crl", self.next_crl).replace("://", "://reader:hunter2@")
        self.expect_failed_fetch(self.web.redirect("/crl", target), "redirect")
        self.assertEqual(other.log, [])
        self.assertNotIn("hunter2", self.fetch_crl(exit_code=1))


class TLS(WithCurrentCRL):
    def test_untrusted_server_fails_until_its_ca_is_named(self) -> None:
        web_ca = GeneratedCA(self.directory, "Web CA")
        web = self.web_server(web_ca.server())
        self.expect_failed_fetch(web.publish("/crl", self.next_crl), "certificate")
        self.assertEqual(web.log, [])

        self.edit("--crl-ca", web_ca.file)
        self.fetch_crl()
        self.expect_revoked(self.phone)

    def test_server_with_another_name_fails(self) -> None:
        web = self.web_server(self.system_ca.server(x509.DNSName("other.example")))
        self.expect_failed_fetch(web.publish("/crl", self.next_crl), "certificate")
        self.assertEqual(web.log, [])


class Partitions(GeneratedScenario):
    def client(self, name: str, partition: str) -> Identity:
        return self.ca.client(name, x509.CRLDistributionPoints(distribution_points(self.web.url(partition))))

    def crl(self, partition: str, number: int, entries: Entries, *extensions: x509.ExtensionType) -> bytes:
        return as_pem(self.ca.crl(number, entries, issuing_point(self.web.url(partition)), *extensions))

    def test_each_import_adds_one(self) -> None:
        held, lost, valid = self.client("held", "/a"), self.client("lost", "/b"), self.client("valid", "/b")
        self.trust(self.ca.file)
        self.import_crl(self.crl("/a", 1, {held: ON_HOLD}))
        # No CRL covers the valid client yet.
        self.expect_revoked(held, valid)

        self.import_crl(self.crl("/b", 2, {lost: REVOKED}))
        self.expect_revoked(held, lost)
        self.expect_accepted(valid)

        self.import_crl(self.crl("/a", 3, {}))
        self.expect_accepted(held, valid)
        self.expect_revoked(lost)
        self.expect_no_warning()

    def test_one_url_serves_all_with_their_deltas(self) -> None:
        first, second = self.client("first", "/a"), self.client("second", "/b")
        url = self.web.publish("/all.crl", self.crl("/a", 1, {}) + self.crl("/b", 2, {}))
        self.trust(self.ca.file, "--crl-url", url)
        self.expect_accepted(first, second)

        freshest = x509.FreshestCRL(distribution_points(self.web.url("/delta.crl")))
        self.web.publish("/all.crl", self.crl("/a", 3, {}, freshest) + self.crl("/b", 4, {second: REVOKED}))
        self.web.publish("/delta.crl", self.crl("/a", 5, {first: REVOKED}, x509.DeltaCRLIndicator(3)))
        self.fetch_crl()
        self.expect_revoked(first, second)
        self.expect_status("current")

    def test_removals_need_all_of_them(self) -> None:
        first, second = self.client("first", "/a"), self.client("second", "/b")
        other = self.crl("/b", 2, {second: REVOKED})
        self.trust(self.ca.file)
        self.import_crl(self.crl("/a", 1, {first: REVOKED}) + other)
        emptied = self.crl("/a", 3, {})
        self.assertIn("every current CRL", self.import_crl(emptied, "--accept-removals", exit_code=1))
        self.expect_revoked(first, second)

        self.import_crl(emptied + other, "--accept-removals")
        self.expect_accepted(first)
        self.expect_revoked(second)

    def test_moved_drops_the_others_but_not_their_revocations(self) -> None:
        lost, valid, other = self.client("lost", "/a"), self.client("valid", "/a"), self.client("other", "/b")
        self.trust(self.ca.file)
        self.import_crl(self.crl("/a", 1, {lost: ON_HOLD}))
        self.import_crl(self.crl("/b", 2, {}), "--moved")
        self.expect_revoked(lost, valid)
        self.import_crl(self.crl("/a", 3, {}))
        self.expect_accepted(valid, other)
        self.expect_revoked(lost)

    def test_fetch_keeps_the_partition_of_a_file(self) -> None:
        first, second = self.client("first", "/a"), self.client("second", "/b")
        url = self.web.publish("/a", self.crl("/a", 1, {}))
        self.trust(self.ca.file, "--crl", url, "--crl", self.write("b.crl", self.crl("/b", 2, {})))
        self.web.publish("/a", self.crl("/a", 3, {}))
        self.fetch_crl()
        self.expect_accepted(first, second)

    def test_url_in_use_may_change_its_distribution_point(self) -> None:
        self.trust(self.ca.file, "--crl-url", self.web.publish("/crl", self.crl("/old", 1, {self.laptop: REVOKED})))
        for number in (2, 3):
            self.web.publish("/crl", self.crl("/new", number, {self.phone: REVOKED}))
            self.fetch_crl()
        self.expect_status("current")
        self.expect_revoked(self.laptop, self.phone)
        self.expect_accepted(self.ca.client("tablet"))


class Unsupported(GeneratedScenario):
    def expect_add_fails(self, url: str, cause: str) -> None:
        self.assertRegex(self.trust(self.ca.file, "--crl-url", url, exit_code=1), cause)
        self.assertNotIn(self.name, self.authorities(self.cluster.leader))

    def expect_edit_fails(self, url: str, cause: str) -> None:
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(1, {self.laptop: REVOKED}, issuing_point(self.web.url("/1.crl"))))
        before = self.record()
        self.assertRegex(self.edit("--crl-url", url, "--description", "changed", exit_code=1), cause)
        self.assertEqual(self.record(), before)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

    def expect_import_fails(self, content: bytes, cause: str) -> None:
        before = self.record()
        self.assertRegex(self.import_crl(content, exit_code=1), cause)
        self.assertEqual(self.record(), before)

    def test_ldap_changes_nothing(self) -> None:
        url = f"ldap://127.0.0.1:{self.web.server_port}/CN=ca?certificateRevocationList"
        self.expect_add_fails(url, "LDAP")
        self.expect_edit_fails(url, "LDAP")

    def test_ocsp_changes_nothing(self) -> None:
        response = ocsp.OCSPResponseBuilder.build_unsuccessful(ocsp.OCSPResponseStatus.MALFORMED_REQUEST)
        body = response.public_bytes(Encoding.DER)
        url = self.web.publish("/ocsp", body, {"Content-Type": "application/ocsp-response"})
        self.expect_add_fails(url, "OCSP")
        self.expect_edit_fails(url, "OCSP")

    def test_indirect_crl_changes_nothing(self) -> None:
        crl = self.ca.crl(2, {self.phone: REVOKED}, issuing_point(self.web.url("/1.crl"), indirect=True))
        url = self.web.publish("/1.crl", crl)
        self.expect_add_fails(url, "(?i)indirect")
        self.expect_edit_fails(url, "(?i)indirect")
        self.expect_import_fails(crl, "(?i)indirect")

    def test_crl_of_another_signer_changes_nothing(self) -> None:
        signer = GeneratedCA(self.directory, "CRL Signer")
        url = self.web.publish("/2.crl", signer.crl(2, {}, issuing_point(self.web.url("/2.crl"), indirect=True)))
        self.expect_add_fails(url, "(?i)indirect")
        self.expect_edit_fails(url, "(?i)indirect")
