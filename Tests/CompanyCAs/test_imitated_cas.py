"""Imitates AD CS, FreeIPA and step-ca with generated files."""

import hashlib
from datetime import UTC, datetime, timedelta

from cryptography import x509
from generated import ON_HOLD, RELEASED, REVOKED, Entries, as_pem, distribution_points, issuing_point
from scenario import GeneratedScenario


class ADCS(GeneratedScenario):
    BASE_PATH = "/CertEnroll/Example%20Issuing%20CA(1).crl"
    DELTA_PATH = "/CertEnroll/Example%20Issuing%20CA(1)+.crl"
    LDAP_URL = (
        "ldap:///CN=Example%20Issuing%20CA(1),CN=ca,CN=CDP,CN=Public%20Key%20Services,CN=Services,"
        "CN=Configuration,DC=example?deltaRevocationList?base?objectClass=cRLDistributionPoint"
    )
    CA_VERSION = x509.UnrecognizedExtension(x509.ObjectIdentifier("1.3.6.1.4.1.311.21.1"), bytes.fromhex("0203010001"))

    def base(self, number: int, entries: Entries) -> bytes:
        freshest = x509.FreshestCRL(distribution_points(self.LDAP_URL, self.web.url(self.DELTA_PATH)))
        return self.ca.crl(number, entries, self.CA_VERSION, freshest, lifetime=timedelta(days=7, hours=12))

    def delta(self, number: int, entries: Entries, base: int = 1) -> bytes:
        return self.ca.crl(number, entries, self.CA_VERSION, x509.DeltaCRLIndicator(base), lifetime=timedelta(days=1))

    def publish_and_trust(self, base: bytes, delta: bytes) -> None:
        self.web.publish(self.DELTA_PATH, delta)
        self.trust(self.ca.file, "--crl-url", self.web.publish(self.BASE_PATH, base))
        # Otherwise, the leader's first scheduled fetch could overlap the next step of the test.
        self.wait_for_first_scheduled_fetch()

    def expect_missing_delta(self) -> None:
        self.expect_status("delta_missing")
        for member in self.cluster.members:
            self.assertIn("crl_delta_missing", [problem["kind"] for problem in self.record(member)["problems"]])

    def test_delta_revokes(self) -> None:
        self.publish_and_trust(self.base(1, {}), self.delta(2, {}))
        self.expect_accepted(self.laptop, self.phone)

        delta = self.delta(3, {self.laptop: REVOKED})
        self.web.publish(self.DELTA_PATH, delta)
        self.fetch_crl()
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_status("current")
        for member in self.cluster.members:
            described = self.record(member)["crl"]["delta"]
            self.assertEqual(int(described["number"], 16), 3)
            self.assertEqual(described["sha256"], hashlib.sha256(delta).hexdigest())

    def test_delta_releases_a_hold(self) -> None:
        self.publish_and_trust(self.base(1, {self.laptop: ON_HOLD, self.phone: REVOKED}), self.delta(2, {}))
        self.expect_revoked(self.laptop, self.phone)

        self.web.publish(self.DELTA_PATH, self.delta(3, {self.laptop: RELEASED}))
        self.fetch_crl()
        self.expect_accepted(self.laptop)
        self.expect_revoked(self.phone)

    def test_base_and_delta_share_a_number(self) -> None:
        # RFC 5280, section 5.2.3, requires this of CRLs that are issued at the same time.
        self.publish_and_trust(self.base(1, {}), self.delta(1, {}))
        self.expect_status("current")

        self.web.publish(self.BASE_PATH, self.base(2, {self.laptop: REVOKED}))
        self.web.publish(self.DELTA_PATH, self.delta(2, {self.laptop: REVOKED}, base=1))
        self.fetch_crl()
        self.expect_status("current")
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

        self.web.publish(self.DELTA_PATH, self.delta(3, {self.phone: REVOKED}, base=2))
        self.fetch_crl()
        self.expect_revoked(self.laptop, self.phone)

    def test_lost_delta_keeps_what_is_known(self) -> None:
        self.publish_and_trust(self.base(1, {}), self.delta(2, {self.laptop: REVOKED}))

        self.web.remove(self.DELTA_PATH)
        self.assertRegex(self.fetch_crl(), "delta")
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_missing_delta()

        self.web.publish(self.DELTA_PATH, self.delta(3, {self.laptop: REVOKED, self.phone: REVOKED}))
        self.fetch_crl()
        self.expect_status("current")
        self.expect_revoked(self.laptop, self.phone)

    def test_status_recovers_when_the_same_delta_returns(self) -> None:
        base = self.base(1, {})
        delta = self.delta(2, {})
        self.publish_and_trust(base, delta)
        self.web.remove(self.DELTA_PATH)
        self.fetch_crl()
        self.expect_missing_delta()

        self.web.publish(self.DELTA_PATH, delta)
        self.fetch_crl()
        self.expect_status("current")

    def test_delta_only_in_ldap_is_reported(self) -> None:
        base = self.ca.crl(1, {self.laptop: REVOKED}, x509.FreshestCRL(distribution_points(self.LDAP_URL)))
        self.assertRegex(self.trust(self.ca.file, "--crl-url", self.web.publish(self.BASE_PATH, base)), "delta")
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_missing_delta()

    def test_delta_that_is_missing_for_a_day_is_overdue_unless_it_is_ignored(self) -> None:
        freshest = x509.FreshestCRL(distribution_points(self.LDAP_URL))
        base = self.ca.crl(1, {self.laptop: REVOKED}, freshest, age=timedelta(hours=25))
        url = self.web.publish(self.BASE_PATH, base)
        self.assertIn("--crl-overdue ignore-delta", self.trust(self.ca.file, "--crl", url, exit_code=1))
        self.assertIn("--crl-overdue ignore-delta", self.trust(self.ca.file, "--crl-url", url))
        self.expect_locked_out(self.phone, "crl_overdue")

        self.warnings.clear()
        self.edit("--crl-overdue", "ignore-delta")
        self.expect_accepted(self.phone)
        self.expect_revoked(self.laptop)
        self.expect_no_warning()

    def test_overdue_delta_rejects_clients_until_the_next_one(self) -> None:
        freshest = x509.FreshestCRL(distribution_points(self.web.url(self.DELTA_PATH)))
        base = self.ca.crl(1, {}, freshest, age=timedelta(hours=3))
        overdue = self.ca.crl(2, {}, x509.DeltaCRLIndicator(1), age=timedelta(hours=2), lifetime=timedelta(hours=1))
        self.publish_and_trust(base, overdue)
        self.expect_locked_out(self.phone, "crl_overdue")

        self.web.publish(self.DELTA_PATH, self.delta(3, {}))
        self.fetch_crl()
        self.expect_accepted(self.phone)

    def test_delta_takes_effect_while_the_base_is_unavailable(self) -> None:
        self.publish_and_trust(self.base(1, {}), self.delta(2, {}))

        self.web.remove(self.BASE_PATH)
        self.web.publish(self.DELTA_PATH, self.delta(3, {self.laptop: REVOKED}))
        self.assertRegex(self.fetch_crl(exit_code=1), r"\b404\b")
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

    def test_new_base_takes_effect_while_its_delta_hangs(self) -> None:
        self.publish_and_trust(self.base(1, {}), self.delta(2, {}))
        numbers = []

        def hang() -> None:
            numbers.append(self.record()["crl"]["number"])
            self.wait_for_revocation(self.laptop)

        self.web.before_response[self.DELTA_PATH] = hang
        self.web.publish(self.BASE_PATH, self.base(3, {self.laptop: REVOKED}))
        self.web.publish(self.DELTA_PATH, self.delta(4, {self.phone: REVOKED}, base=3))
        self.fetch_crl()
        self.assertEqual(numbers, ["1", "3"], "the delta is tried before the base takes effect, and again afterwards")
        self.expect_revoked(self.laptop, self.phone)

    def test_older_base_adds_no_rejected_log_entries(self) -> None:
        older = self.ca.crl(1, {})
        self.trust(self.ca.file)
        self.import_crl(self.ca.crl(2, {}))
        self.assertRegex(self.edit("--crl-url", self.web.publish(self.BASE_PATH, older)), "older")
        self.record()
        status, entries = self.cluster.leader.ask("GET", "/1.0/audit?kind=begin_revocation_list&limit=1000")
        self.assertEqual(status, 200, entries)
        self.assertIn(self.record()["fingerprint"], str(entries))
        self.assertNotIn("revocation_list_older", str(entries))

    def test_four_locations_are_tried_for_a_current_delta(self) -> None:
        urls = [self.web.url(f"/{number}.crl") for number in range(1, 6)]
        self.web.publish("/2.crl", self.delta(0, {}, base=0))
        base = self.ca.crl(1, {}, x509.FreshestCRL(distribution_points(*urls)))
        self.web.publish("/1.crl", self.ca.crl(2, {}, x509.DeltaCRLIndicator(1), lifetime=timedelta(0)))
        # A CA signs its CRLs in the order of their numbers.
        lagging = self.delta(2, {})
        delta = self.delta(3, {self.laptop: REVOKED})
        self.web.publish("/5.crl", delta)
        self.trust(self.ca.file, "--crl-url", self.web.publish(self.BASE_PATH, base))
        self.expect_status("overdue")
        self.assertNotIn("/5.crl", [path for path, _ in self.web.log])

        self.web.publish("/3.crl", lagging)
        self.web.publish("/4.crl", delta)
        self.fetch_crl()
        self.expect_revoked(self.laptop)

        # The remaining locations lag, so they must not hide this failure.
        self.web.remove("/4.crl")
        self.assertRegex(self.fetch_crl(), r"\b404\b")

    def test_delta_is_imported_with_its_base_or_alone(self) -> None:
        self.trust(self.ca.file)
        self.import_crl(as_pem(self.base(1, {})) + as_pem(self.delta(2, {self.laptop: REVOKED})))
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

        self.import_crl(self.delta(3, {self.laptop: REVOKED, self.phone: REVOKED}))
        self.expect_revoked(self.laptop, self.phone)

    def test_delta_url_of_a_client_is_never_requested(self) -> None:
        tablet = self.ca.client("tablet", x509.FreshestCRL(distribution_points(self.web.url(self.DELTA_PATH))))
        self.publish_and_trust(self.ca.crl(1, {}), self.delta(2, {tablet: REVOKED}))
        self.expect_accepted(tablet)

        self.fetch_crl()
        self.expect_accepted(tablet)
        self.expect_status("current")
        self.assertEqual({path for path, _ in self.web.log}, {self.BASE_PATH})


class FreeIPA(GeneratedScenario):
    PATH = "/ipa/crl/MasterCRL.bin"

    def test_replica_redirects_to_another_origin(self) -> None:
        crl = self.ca.crl(1, {self.laptop: REVOKED}, lifetime=timedelta(hours=4))
        target = self.web_server().publish("/ca/ee/ca/getCRL?op=getCRL&crlIssuingPoint=MasterCRL", crl)
        url = self.web.redirect(self.PATH, target)
        self.trust(self.ca.file, "--crl-url", url)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.assertEqual(self.record()["crl_url"], url)

    def test_crl_without_overlap_is_replaced(self) -> None:
        expiring = self.ca.crl(1, {}, lifetime=timedelta(seconds=5))
        self.trust(self.ca.file, "--crl-url", self.web.publish(self.PATH, expiring))
        self.wait_until("the CRL expires", lambda: self.record()["crl_status"] != "current")
        # This checks the leader's plan. A slow machine only brings the planned time closer.
        planned = self.wait_until("a fetch is planned", lambda: (self.record()["crl_fetch"] or {}).get("next_at"))
        self.assertLess(datetime.fromisoformat(planned) - datetime.now(UTC), timedelta(seconds=30))

        self.web.publish(self.PATH, self.ca.crl(2, {self.laptop: REVOKED}, lifetime=timedelta(hours=4)))
        self.wait_until("the leader fetches the CRL", lambda: self.record()["crl_status"] == "current")
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)

    def test_schedule_follows_a_crl_that_was_fetched_by_hand(self) -> None:
        first = self.ca.crl(1, {}, lifetime=timedelta(hours=4))
        self.trust(self.ca.file, "--crl-url", self.web.publish(self.PATH, first))
        self.wait_until("a fetch is planned", lambda: (self.record()["crl_fetch"] or {}).get("next_at"))

        self.web.publish(self.PATH, self.ca.crl(2, {}, lifetime=timedelta(seconds=20)))
        self.fetch_crl()
        self.web.publish(self.PATH, self.ca.crl(3, {}, lifetime=timedelta(hours=4)))
        self.wait_until("the leader fetches the next CRL", lambda: self.record()["crl"]["number"] == "3")


class StepCA(GeneratedScenario):
    def test_https_with_a_critical_issuing_point(self) -> None:
        web = self.web_server(self.ca.server())
        url = web.url("/1.0/crl")
        point = issuing_point(url, only_clients=True)
        tablet = self.ca.client("tablet", x509.CRLDistributionPoints(distribution_points(url)))
        web.publish("/1.0/crl", self.ca.crl(0, {}, point, lifetime=timedelta(days=1)))
        self.trust(self.ca.file, "--crl-url", url, "--crl-ca", self.ca.file)
        self.expect_accepted(self.laptop, self.phone, tablet)

        web.publish("/1.0/crl", self.ca.crl(1, {self.laptop: REVOKED}, point, lifetime=timedelta(days=1)))
        self.fetch_crl()
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone, tablet)
