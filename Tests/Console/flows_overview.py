"""The overview and the list of certificates in a company with many certificates and several CAs."""

import contextlib
import os

import crowd
import samples
from browser import Browser
from desk import Desk
from flow import flow
from members import Cluster


def count_in_sight(page, selector):
    bottoms = f"[...document.querySelectorAll('{selector}')].map(one => one.getBoundingClientRect().bottom)"
    return page.run(f"{bottoms}.filter(bottom => bottom <= innerHeight).length")


def trust(cluster, name, days, **fields):
    pem = samples.certificate(cluster, f"{name}-issuer", days=days)
    cluster.members[0].post("/1.0/certificates", {"name": name, "certificate": pem, "restricted": True, **fields})


@contextlib.contextmanager
def company(shared):
    """A cluster with 500 certificates, of which ten expire soon. Of five CAs, three expire soon and two lack a CRL."""
    with Cluster(shared.binary, options=shared.options) as cluster, Browser(cluster.public_key_pin()) as browser:
        first = cluster.members[0]
        first.command("config", "set", "issuer=https://localhost")
        crowd.trust(cluster, 488)
        trust(cluster, "payments-gateway.prod.eu-west-1.example.com", days=20, projects=["shop", "ledger", "billing"])
        trust(cluster, "scraper", days=21, type="metrics", projects=["site-3"])
        for number in range(10):
            trust(cluster, f"till-{number}", days=2 + number % 4, projects=["shop", f"site-{number}"])
        for number in range(5):
            pem = samples.certificate(cluster, f"site-ca-{number}", days=3 if number < 3 else 400, is_ca=True)
            # The member's own port speaks TLS, so the fetch fails.
            crl = {} if number < 3 else {"crl_url": f"http://127.0.0.1:{first.port}/site.crl"}
            first.post("/1.0/authorities", {"certificate": pem, "restricted": True, **crl})
        yield Desk(browser, cluster), cluster


def picture(page, name):
    if folder := os.environ.get("CREDENCE_PICTURES"):
        page.picture(f"{folder}/{name}.png", False)


def check_overview(desk, page):
    page.sees("Certificates expire within 7 days")
    page.sees("CRLs: 2 failures")
    page.sees("Trusted CAs: 3 warnings")
    page.sees("2 checks have failed")
    picture(page, "company-overview")
    assert count_in_sight(page, ".cluster-map .disc") == 3
    tones = page.run("[...document.querySelectorAll('.alerts .notice')].map(one => one.classList[1])")
    assert tones == sorted(tones) and tones[0] == "bad" and len(tones) <= 4, tones
    page.run("document.querySelector('.alerts .bad summary').click()")
    picture(page, "company-overview-open")
    page.press("Show CA")
    page.sees("Certificate revocation list")
    assert not desk.complaints(may_fail=False)


def check_certificates(desk, page):
    desk.go(page, "certificates")
    page.sees("500 certificates")
    picture(page, "company-certificates")
    assert count_in_sight(page, "tbody tr") >= 9
    page.fill("Restricted to project", "site-3")
    page.press("Search")
    page.sees("2 certificates")
    page.sees("Metrics only")
    texts = page.run("[...document.querySelector('tbody tr').cells].map(cell => cell.innerText)")
    cells = [text.split() for text in texts[:3]]
    assert cells == [["till-3"], ["shop", "site-3"], ["till-3-issuer"]], cells


def check_names(desk, cluster, page):
    page.open_dialog("Add certificate")
    page.choose("Access", "Restricted")
    page.submit("Add certificate", {"Certificate": samples.certificate(cluster, "unnamed-till")})
    cluster.members[0].command("revoke", "unnamed-till", "--kind", "certificate")
    desk.go(page, "revocations")
    page.sees("unnamed-till")


@flow("with 500 certificates and five CAs, the members stay in sight, and certificates are found by project", long=True)
def crowded(_, shared):
    with company(shared) as (desk, cluster):
        page = desk.admin(width=1280, height=800)
        check_overview(desk, page)
        check_certificates(desk, page)
        check_names(desk, cluster, page)
