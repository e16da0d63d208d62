"""Drives headless Chromium over its debugging pipe, which carries NUL-terminated JSON messages."""

import base64
import fcntl
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time

from members import UNDISTURBED, until


class BrowserError(AssertionError):
    pass


def high_pipe():
    """Returns a pipe whose ends avoid descriptors 3 and 4, which the browser needs."""
    ends = []
    for end in os.pipe():
        ends.append(fcntl.fcntl(end, fcntl.F_DUPFD_CLOEXEC, 20))
        os.close(end)
    return ends


# Makes screenshots look the same on every machine that has Debian's fonts-inter.
FONTS = '<?xml version="1.0"?><!DOCTYPE fontconfig SYSTEM "fonts.dtd"><fontconfig><include>/etc/fonts/fonts.conf</include>' + "".join(
    f'<match target="pattern"><test name="family"><string>{family}</string></test>'
    '<edit name="family" mode="prepend" binding="strong"><string>Inter</string></edit></match>'
    for family in ("system-ui", "sans", "sans-serif")) + "</fontconfig>"


class Browser:
    def __init__(self, pin=None, certificate=None, options=()):
        """`certificate` is a path without .key or .crt. The browser presents it as its client certificate, which requires root."""
        program = shutil.which("chromium") or shutil.which("chromium-browser")
        if not program:
            raise BrowserError("Chromium is not installed: apt-get install chromium")
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="credence-test-browser-", dir=UNDISTURBED))
        to_browser, self.writing = high_pipe()
        self.reading, from_browser = high_pipe()
        arguments = [
            program, "--headless=new", "--remote-debugging-pipe", f"--user-data-dir={self.folder}", "--no-first-run", "--disable-gpu",
            "--disable-dev-shm-usage", "--disable-background-networking", "--disable-component-update", "--disable-sync",
            "--disable-default-apps", "--hide-scrollbars", "--font-render-hinting=none", "--force-color-profile=srgb", *options]
        if os.getuid() == 0:
            arguments.append("--no-sandbox")
        if pin:
            arguments.append(f"--ignore-certificate-errors-spki-list={pin}")
        (self.folder / "fonts.conf").write_text(FONTS)
        if certificate:
            arguments = ["unshare", "--mount", "bash", "-c", self.with_certificate(certificate), "bash", *arguments]
        # The browser expects the pipe on descriptors 3 and 4.
        self.process = subprocess.Popen(
            ["bash", "-c", f'exec 3<&{to_browser} 4>&{from_browser} "$@" {to_browser}<&- {from_browser}>&-', "bash", *arguments],
            pass_fds=(to_browser, from_browser), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            start_new_session=True, env={**os.environ, "HOME": str(self.folder), "FONTCONFIG_FILE": str(self.folder / "fonts.conf")})
        os.close(to_browser)
        os.close(from_browser)
        self.next_id = 0
        self.answers = {}
        self.pages = {}
        self.arrived = threading.Condition()
        threading.Thread(target=self._read, daemon=True).start()

    def with_certificate(self, name):
        """Imports the certificate, and returns a shell command that installs the selection policy for this browser only."""
        store = self.folder / ".pki/nssdb"
        store.mkdir(parents=True)
        bundle = self.folder / "client.p12"
        for command in (
                ["openssl", "pkcs12", "-export", "-in", f"{name}.crt", "-inkey", f"{name}.key", "-out", str(bundle), "-passout", "pass:x"],
                ["certutil", "-N", "-d", f"sql:{store}", "--empty-password"],
                ["pk12util", "-i", str(bundle), "-d", f"sql:{store}", "-W", "x"]):
            subprocess.run(command, check=True, capture_output=True)
        policy = json.dumps({"AutoSelectCertificateForUrls": [json.dumps({"pattern": "https://127.0.0.1", "filter": {}})]})
        (self.folder / "policy.json").write_text(policy)
        return f"""mount -t tmpfs tmpfs /etc/chromium && mkdir -p /etc/chromium/policies/managed &&
            cp {self.folder}/policy.json /etc/chromium/policies/managed/ && exec "$@" """

    def __enter__(self):
        return self

    def __exit__(self, *_):
        try:
            self.send("Browser.close", timeout=5)
        except BrowserError:
            pass
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        os.close(self.writing)
        shutil.rmtree(self.folder, ignore_errors=True)

    def _read(self):
        buffer = b""
        while True:
            data = os.read(self.reading, 1 << 20)
            if not data:
                break
            buffer += data
            *messages, buffer = buffer.split(b"\0")
            for text in messages:
                message = json.loads(text)
                with self.arrived:
                    if "id" in message:
                        self.answers[message["id"]] = message
                    elif page := self.pages.get(message.get("sessionId")):
                        page.events.append(message)
                    self.arrived.notify_all()
        with self.arrived:
            self.answers = None
            self.arrived.notify_all()

    def send(self, method, session=None, timeout=30, **parameters):
        with self.arrived:
            self.next_id += 1
            number = self.next_id
        message = {"id": number, "method": method, "params": parameters}
        if session:
            message["sessionId"] = session
        data = json.dumps(message).encode() + b"\0"
        while data:
            data = data[os.write(self.writing, data):]
        with self.arrived:
            self.arrived.wait_for(lambda: self.answers is None or number in self.answers, timeout)
            if self.answers is None:
                raise BrowserError("the browser ended")
            if number not in self.answers:
                raise BrowserError(f"{method} was not answered within {timeout} s")
            answer = self.answers.pop(number)
        if "error" in answer:
            raise BrowserError(f"{method}: {answer['error'].get('message')}")
        return answer["result"]

    def page(self, width=1280, height=900, dark=False, context=None):
        """Opens a tab. With `context`, it shares cookies only with tabs in that context."""
        options = {"browserContextId": context} if context else {}
        target = self.send("Target.createTarget", url="about:blank", **options)["targetId"]
        session = self.send("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        page = Page(self, target, session, context)
        self.pages[session] = page
        for domain in ("Page", "Runtime", "Network", "Log"):
            page.send(f"{domain}.enable")
        page.look(width, height, dark)
        return page

    def context(self):
        return self.send("Target.createBrowserContext")["browserContextId"]


class Page:
    def __init__(self, browser, target, session, context):
        self.context = context
        self.browser = browser
        self.target = target
        self.session = session
        self.events = []

    def send(self, method, **parameters):
        return self.browser.send(method, session=self.session, **parameters)

    def close(self):
        self.browser.send("Target.closeTarget", targetId=self.target)

    def look(self, width, height=900, dark=False, scale=1):
        self.send("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=scale, mobile=False)
        self.send("Emulation.setEmulatedMedia", features=[
            {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}, {"name": "prefers-reduced-motion", "value": "reduce"}])

    def open(self, url):
        answer = self.send("Page.navigate", url=url)
        if answer.get("errorText"):
            raise BrowserError(f"{url}: {answer['errorText']}")

    def run(self, script):
        """Returns the value of a JavaScript expression, awaiting it if it is a promise."""
        answer = self.send("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True, userGesture=True)
        if "exceptionDetails" in answer:
            details = answer["exceptionDetails"]
            raise BrowserError(f"{script[:200]}: {details.get('exception', {}).get('description', details['text'])}")
        return answer["result"].get("value")

    def until(self, what, script, seconds=60):
        """Polls until the expression is truthy, and returns its value."""
        deadline = time.monotonic() + seconds
        while True:
            try:
                value = self.run(script)
            except BrowserError as error:  # The page may be navigating.
                value, problem = None, error
            else:
                problem = None
            if value:
                return value
            if time.monotonic() > deadline:
                raise BrowserError(f"not within {seconds} s: {what}\n{problem or ''}\nThe page says:\n{self.text()}")
            time.sleep(0.04)

    def text(self):
        return self.run("document.body ? document.body.innerText : ''")

    def requested(self):
        """The URLs of all requests so far."""
        return [event["params"]["request"]["url"] for event in self.events if event["method"] == "Network.requestWillBeSent"]

    def sent(self):
        """The bodies of all requests so far, as one text."""
        return "\n".join(event["params"]["request"].get("postData", "") for event in self.events if event["method"] == "Network.requestWillBeSent")

    def sees(self, text, seconds=60):
        return self.until(f"the page says {text!r}", f"document.body.innerText.includes({json.dumps(text)})", seconds)

    def press(self, name, within="document", seconds=60):
        """Clicks the center of the element with this name, once no other element covers it."""
        place = self.until(f"{name!r} can be pressed", f"""(() => {{
            const words = e => (e.getAttribute('aria-label') ?? e.innerText).replace(/\\s+/g, ' ').trim();
            const root = [...document.querySelectorAll('dialog[open]')].pop() ?? {within};
            const e = [...root.querySelectorAll('button, a, summary, label, [role=button]')].find(e => words(e) == {json.dumps(name)} && !e.disabled && e.getClientRects().length);
            if (!e) return null;
            e.scrollIntoView({{ block: 'center', behavior: 'instant' }});
            const box = e.getBoundingClientRect(), x = box.x + box.width / 2, y = box.y + box.height / 2;
            const top = document.elementFromPoint(x, y);
            return top && (e.contains(top) || top.contains(e)) ? [x, y] : null;
        }})()""", seconds)
        for kind in ("mousePressed", "mouseReleased"):
            self.send("Input.dispatchMouseEvent", type=kind, x=place[0], y=place[1], button="left", clickCount=1)

    def open_dialog(self, name):
        self.press(name)
        self.until(f"{name!r} opens a dialog", "Boolean(document.querySelector('dialog[open] form'))")

    def fill(self, label, value, seconds=60):
        """Replaces the contents of the field with this label, as pasting does."""
        self.until(f"there is a field {label!r}", f"""(() => {{
            const root = [...document.querySelectorAll('dialog[open]')].pop() ?? document;
            const label = [...root.querySelectorAll('label')].find(l => l.innerText.replace(/\\s+/g, ' ').trim().startsWith({json.dumps(label)}) && l.control?.getClientRects().length);
            if (!label) return false;
            label.control.focus();
            label.control.select?.();
            return true;
        }})()""", seconds)
        self.send("Input.insertText", text=value)

    def pick(self, label, file, button="Choose file"):
        """Presses the file picker of the field with this label, and selects the file."""
        def choosers():
            return [event["params"] for event in self.events if event["method"] == "Page.fileChooserOpened"]

        count = len(choosers())
        self.send("Page.setInterceptFileChooserDialog", enabled=True)
        self.press(f"{button} for {label}")
        until("the file chooser opens", lambda: len(choosers()) > count)
        self.send("DOM.setFileInputFiles", files=[str(file)], backendNodeId=choosers()[-1]["backendNodeId"])

    def choose(self, label, option):
        """Selects an option of the drop-down list with this label in the open dialog."""
        self.run(f"""(() => {{
            const list = [...document.querySelectorAll('dialog[open] label')].find(l => l.innerText == {json.dumps(label)}).control;
            list.value = [...list.options].find(o => o.text.startsWith({json.dumps(option)})).value;
            list.dispatchEvent(new Event('input', {{ bubbles: true }}));
        }})()""")

    def submit(self, button, fields=None):
        """Fills in the open dialog, submits it, and waits until it has closed or shows its result."""
        for label, value in (fields or {}).items():
            self.fill(label, value)
        self.press(button)
        self.until(f"{button!r} succeeds", "!document.querySelector('dialog[open] .equivalent')")

    def key(self, name, code=None, text=None):
        codes = {"Tab": 9, "Enter": 13, "Escape": 27, " ": 32}
        options = {"key": name, "code": code or name, "windowsVirtualKeyCode": codes.get(name, 0)}
        if text or name == "Enter":
            options["text"] = text or "\r"
        self.send("Input.dispatchKeyEvent", type="keyDown", **options)
        options.pop("text", None)
        self.send("Input.dispatchKeyEvent", type="keyUp", **options)

    def picture(self, file, whole=True, clip=None):
        self.send("Input.dispatchMouseEvent", type="mouseMoved", x=0, y=0)
        options = {"format": "png", "captureBeyondViewport": whole}
        if clip:
            options["clip"] = clip
        elif whole:
            size = self.send("Page.getLayoutMetrics")["cssContentSize"]
            options["clip"] = {"x": 0, "y": 0, "width": size["width"], "height": size["height"], "scale": 1}
        pathlib.Path(file).write_bytes(base64.b64decode(self.send("Page.captureScreenshot", **options)["data"]))
