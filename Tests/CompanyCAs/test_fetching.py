"""Conditional requests, redirects, TLS, and the sources of revocations that are not supported."""

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509 import ocsp
from generated import REVOKED, GeneratedCA, as_pem, distribution_points, issuing_point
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

    def test_file_with_empty_partitions_changes_nothing(self) -> None:
        self.trust(self.ca.file)
        partitions = [self.ca.crl(number, {}, issuing_point(self.web.url(f"/{number}.crl"))) for number in (1, 2)]
        self.expect_import_fails(b"".join(map(as_pem, partitions)), "(?i)partition")
        self.import_crl(as_pem(self.ca.crl(0, {})) + as_pem(partitions[0]))

    def test_partition_in_use_is_refreshed_from_a_file_with_others(self) -> None:
        own, other = (issuing_point(self.web.url(f"/{number}.crl")) for number in (1, 2))
        self.trust(self.ca.file, "--crl-url", self.web.publish("/all.crl", self.ca.crl(1, {}, own)))
        for number, other_number in (3, 2), (4, 5):
            scopes = {number: own, other_number: other}
            self.web.publish("/all.crl", b"".join(as_pem(self.ca.crl(n, {}, scopes[n])) for n in sorted(scopes)))
            for _ in range(2):
                self.assertEqual(self.fetch_crl().count("the revocations of the others are not enforced"), 1)
            self.assertEqual(self.record()["crl"]["number"], str(number))
            self.expect_status("partial")

    def test_delta_of_the_partition_in_use_is_fetched(self) -> None:
        own, other = (issuing_point(self.web.url(f"/{number}.crl")) for number in (1, 2))
        self.trust(self.ca.file, "--crl-url", self.web.publish("/all.crl", self.ca.crl(1, {}, own)))
        base = self.ca.crl(2, {}, own, x509.FreshestCRL(distribution_points(self.web.url("/delta.crl"))))
        self.web.publish("/delta.crl", self.ca.crl(3, {self.laptop: REVOKED}, own, x509.DeltaCRLIndicator(2)))
        self.web.publish("/all.crl", as_pem(base) + as_pem(self.ca.crl(4, {}, other)))
        self.fetch_crl()
        self.expect_revoked(self.laptop)

    def test_file_is_partial_until_one_crl_has_all_of_its_revocations(self) -> None:
        self.trust(self.ca.file)
        point = issuing_point(self.web.url("/1.crl"))
        complete = as_pem(self.ca.crl(1, {self.laptop: REVOKED}))
        self.assertIn("not enforced", self.import_crl(complete + as_pem(self.ca.crl(2, {self.phone: REVOKED}, point))))
        self.expect_status("partial")
        self.expect_revoked(self.phone)

        complete = as_pem(self.ca.crl(3, {self.laptop: REVOKED, self.phone: REVOKED}))
        self.import_crl(complete + as_pem(self.ca.crl(4, {self.phone: REVOKED}, point)))
        self.expect_status("current")
        self.expect_revoked(self.laptop, self.phone)

    def test_url_in_use_may_change_its_distribution_point(self) -> None:
        old, new = (issuing_point(self.web.url(path)) for path in ("/old.crl", "/new.crl"))
        self.trust(self.ca.file, "--crl-url", self.web.publish("/crl", self.ca.crl(1, {self.laptop: REVOKED}, old)))
        self.web.publish("/crl", self.ca.crl(2, {self.phone: REVOKED}, new))
        self.fetch_crl()
        self.expect_status("current")
        self.expect_revoked(self.laptop, self.phone)
        self.expect_accepted(self.ca.client("tablet"))

    def test_second_partition_changes_nothing(self) -> None:
        crl = self.ca.crl(2, {self.phone: REVOKED}, issuing_point(self.web.url("/2.crl")))
        self.expect_edit_fails(self.web.publish("/2.crl", crl), "(?i)partition")
        self.expect_import_fails(crl, "(?i)partition")
