"""A user at a browser, and the rules that every page must follow."""

import base64
import json
import urllib.parse

# Log sources and levels that carry only Chromium's own diagnostics and advice.
HARMLESS = ("recommendation", "verbose")
SIGN_IN_PAGE = "Need a token?"


class Desk:
    def __init__(self, browser, cluster, base=None):
        self.browser = browser
        self.cluster = cluster
        self.base = base or f"https://127.0.0.1:{cluster.members[0].port}/ui/"
        self.pages = []
        # The identity provider URLs that the browser may also request.
        self.providers = []

    def page(self, path="", token=None, context=None, **look):
        """Opens a tab, and signs in if a token is given. Without a context, the tab shares no cookies with other tabs."""
        page = self.browser.page(context=context or self.browser.context(), **look)
        self.pages.append(page)
        page.open(f"{self.base}#/{path}")
        if token:
            self.sign_in(page, token)
        return page

    def admin(self, path="", **look):
        return self.page(path, token=self.cluster.admin_token, **look)

    def sign_in(self, page, token):
        page.sees(SIGN_IN_PAGE)
        page.fill("Token", token)
        page.press("Sign in")
        page.until("the user is signed in", "!document.body.matches('.signed-out') && !document.querySelector('main').ariaBusy")

    def go(self, page, path):
        # The console's own listener runs before this one, and marks the page as busy until it is drawn.
        page.run(f"""new Promise(done => {{
            const before = location.hash;
            addEventListener('hashchange', () => done(), {{ once: true }});
            location.hash = {json.dumps('#/' + path)};
            if (location.hash == before) done();
        }})""")
        page.until(f"{path or 'the overview'} is shown", "!document.querySelector('main').ariaBusy")

    def complaints(self, may_fail=False):
        """Returns the violations of the rules that apply to every page in every flow."""
        found = []
        for page in self.pages:
            for event in page.events:
                what = event["params"]
                match event["method"]:
                    case "Runtime.exceptionThrown":
                        found.append(f"an exception: {what['exceptionDetails'].get('exception', {}).get('description')}")
                    case "Runtime.consoleAPICalled":
                        found.append(f"on the browser's console: {json.dumps(what['args'])[:300]}")
                    case "Log.entryAdded":
                        entry = what["entry"]
                        if entry["source"] not in HARMLESS and entry["level"] not in HARMLESS and not (may_fail and entry["source"] == "network"):
                            found.append(f"on the browser's console: {entry['text']} {entry.get('url', '')}")
                    case "Network.requestWillBeSent":
                        url = what["request"]["url"]
                        if not url.startswith((urllib.parse.urljoin(self.base, "/"), "blob:", "about:", *self.providers)):
                            found.append(f"a request elsewhere: {url}")
                        if "eyJ" in url:
                            found.append(f"a token in a URL: {url}")
            try:
                kept = page.run("JSON.stringify([{ ...localStorage }, { ...sessionStorage }, location.href, document.cookie])")
            except AssertionError:
                continue
            if "eyJ" in kept:
                found.append(f"a secret is kept: {kept[:200]}")
        return found

    def close(self):
        for page in self.pages:
            page.close()
        self.pages = []


def token_id(text):
    part = text.split(".")[1]
    return json.loads(base64.urlsafe_b64decode(part + "=" * (-len(part) % 4)))["jti"]
