"""What dialogs have in common: their layout, and their handling of concurrent changes."""

import samples
from flow import flow
from flows_credentials import press_in_row
from samples import api_key, verify

CONFLICT = "another change was made while this dialog was open"


def patch(cluster, path, body):
    status, result = cluster.members[0].ask("PATCH", f"/1.0/{path}", body)
    assert status == 200, result


@flow("the error and the buttons of a long dialog are in sight on a laptop and on a phone", may_fail=True)
def in_sight(desk, cluster):
    page = desk.admin("tokens", height=800)
    page.open_dialog("Create API key")
    for label, value in {"Name": "first", "Subject": "customer/42", "Scopes": "admin", "Audience": "api.example"}.items():
        page.fill(label, value)
    page.key("Enter")
    page.sees("Request ID")
    for size in ((1280, 800), (390, 844)):
        page.look(*size)
        assert page.run("""[...document.querySelectorAll('dialog .error, dialog .primary')].map(element => {
            const box = element.getBoundingClientRect();
            return document.elementFromPoint(box.x + box.width / 2, box.bottom - 2) == element;
        })""") == [True, True], size


@flow("an open dialog does not restore a scope that was just removed, and keeps the other edits", may_fail=True)
def removed_scope(desk, cluster):
    path = f"tokens/{api_key(cluster, 'edited/1', scopes=['orders', 'refunds'])['id']}"
    page = desk.admin(path)
    page.open_dialog("Edit")
    page.fill("Name", "renamed")
    page.fill("Scopes", "orders refunds reports")
    patch(cluster, path, {"scopes": ["orders"]})
    page.press("Save")
    page.sees("The field “Scopes” is now “orders”.")
    assert cluster.members[0].get(f"/1.0/{path}")["name"] == "production"
    page.submit("Save")
    stored = cluster.members[0].get(f"/1.0/{path}")
    assert (stored["name"], stored["scopes"]) == ("renamed", ["orders"]), stored


@flow("the dialogs of clients, roles, certificates, CAs and settings report a concurrent change", long=True, may_fail=True)
def other_conflicts(desk, cluster):
    first = cluster.members[0]
    client = first.post("/1.0/clients", {"name": "contested", "scopes": ["a"], "audiences": ["api.example"]})
    first.post("/1.0/roles", {"name": "contested", "allow": ["revoke"], "subjects": ["a/*"]})
    first.post("/1.0/certificates", {"name": "contested", "type": "client", "certificate": samples.certificate(cluster, "contested")})
    first.post("/1.0/authorities", {"name": "contested", "certificate": samples.certificate(cluster, "contested-ca", is_ca=True)})
    [certificate] = samples.certificates_named(cluster, "contested")
    [authority] = [one for one in first.get("/1.0/authorities?recursion=1") if one["name"] == "contested"]
    page = desk.admin("settings")

    def contest(path, label, field, value):
        page.fill(label, "12")
        patch(cluster, path, {field: value})
        page.press("Save")
        page.sees(CONFLICT)
        page.press("Cancel")
        assert first.get(f"/1.0/{path}")[field] == value, path

    press_in_row(page, "nbf_leeway_seconds", "Edit")
    contest("cluster/settings", "nbf_leeway_seconds", "nbf_leeway_seconds", 11)
    for path, label, value in [
        (f"clients/{client['client_id']}", "Scopes", ["b"]), ("roles/contested", "Subjects", ["b/*"]),
        (f"certificates/{certificate['fingerprint']}", "Description", "theirs"), (f"authorities/{authority['fingerprint']}", "Description", "theirs"),
    ]:
        desk.go(page, path)
        page.open_dialog("Edit")
        contest(path, label, label.lower(), value)


@flow("a rotation keeps the old secret working unless the user selects no overlap")
def overlap(desk, cluster):
    key = api_key(cluster, "rotated/1")
    page = desk.admin(f"tokens/{key['id']}")
    page.open_dialog("Rotate")
    page.submit("Rotate key")
    page.press("Done")
    assert verify(cluster, key["token"])["valid"]
    page.open_dialog("Rotate")
    page.press("None")
    page.sees("All earlier secrets stop working immediately.")
    page.submit("Rotate key")
    assert not verify(cluster, key["token"])["valid"]


@flow("an edit reports a concurrent change of expiry and status, offers the displaced text, and rounds no number", may_fail=True)
def changed_expiry(desk, cluster):
    path = f"tokens/{api_key(cluster, 'edited/2')['id']}"
    page = desk.admin(path)
    page.open_dialog("Edit")
    page.fill("Name", "renamed")
    page.fill("Expires in", "77d")
    patch(cluster, path, {"expires_in": 3_600, "disabled": True})
    expiry = cluster.members[0].get(f"/1.0/{path}")["expires_at"]
    page.press("Save")
    page.sees(f"{CONFLICT}. The key’s expiry is now")
    page.sees("“Status” is now “Disabled”.")
    assert page.run("document.querySelector('.field .copyable code').innerText") == "77d"
    page.submit("Save")
    assert cluster.members[0].get(f"/1.0/{path}")["expires_at"] == expiry

    metadata = {"n": 2**53 + 1, "plan": "a"}
    path = f"tokens/{api_key(cluster, 'edited/3', metadata=metadata)['id']}"
    desk.go(page, path)
    page.open_dialog("Edit")
    page.fill("Metadata", page.run("document.getElementById('field-metadata').value").replace('"a"', '"b"'))
    page.press("Save")
    page.sees("The number in “n” is too large")
    assert cluster.members[0].get(f"/1.0/{path}")["metadata"] == metadata


def hold_responses(page, path):
    """Delays the responses for a path until the page calls `release()`, which resolves after the console has handled them."""
    page.run("""((realFetch, path) => {
        const gate = Promise.withResolvers();
        const bodies = [];
        window.fetch = async (url, options) => {
            if (!url.pathname.endsWith(path)) return realFetch(url, options);
            const response = realFetch(url, options);
            const body = response.then(arrived => arrived.json());
            bodies.push(body);
            return Object.assign(await response, { json: () => gate.promise.then(() => body) });
        };
        window.release = async () => {
            window.fetch = realFetch;
            await Promise.all(bodies);
            gate.resolve();
            await new Promise(done => setTimeout(done));
        };
    })""" + f"(fetch, {path!r})")


@flow("a late response closes no other dialog, loses no secret, and opens no dialog on another page")
def late_responses(desk, cluster):
    path = f"tokens/{api_key(cluster, 'edited/4')['id']}"
    page = desk.admin(path)
    for opener, label, button, route in (("Edit", "Expires in", "Save", path), ("Rotate", "Overlap", "Rotate key", f"{path}/rotate")):
        page.open_dialog(opener)
        page.fill(label, "2h")
        hold_responses(page, route)
        page.press(button)
        page.press("Cancel")
        page.open_dialog("Revoke key")
        page.run("release()")
        assert "Revoke the API key" in page.text(), "the dialog was closed or replaced"
        page.press("Cancel")
    page.sees("API key production rotated")
    page.press("Done")
    hold_responses(page, path)
    page.press("Edit")
    desk.go(page, "roles")
    page.run("release()")
    assert not page.run("document.querySelector('dialog').open")
