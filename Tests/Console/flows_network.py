"""The console behind proxies, including ones that damage responses."""

import contextlib
import json
import subprocess

import relay
from browser import Browser
from desk import Desk
from flow import PAGES, flow
from members import accepts, free_ports, pin_of, until
from samples import mint


@flow("the console works behind nginx, under a path prefix", long=True)
def proxy(desk, cluster):
    [port] = free_ports(1)
    folder = cluster.folder / "nginx"
    key, certificate = relay.certificate(folder)
    (folder / "nginx.conf").write_text(f"""
        daemon off; pid {folder}/pid; error_log {folder}/error.log; events {{}}
        http {{
            access_log off; client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder}; uwsgi_temp_path {folder}; scgi_temp_path {folder};
            server {{
                listen 127.0.0.1:{port} ssl; ssl_certificate {certificate}; ssl_certificate_key {key}; proxy_max_temp_file_size 0;
                location /x/ {{ proxy_pass https://127.0.0.1:{cluster.members[0].port}/; proxy_ssl_protocols TLSv1.3; proxy_http_version 1.1; proxy_set_header Connection ""; }}
            }}
        }}""")
    server = subprocess.Popen(["/usr/sbin/nginx", "-p", folder, "-c", folder / "nginx.conf"], stderr=subprocess.DEVNULL)
    try:
        until("nginx listens", lambda: accepts(port))
        with Browser(pin_of(port)) as browser:
            proxied = Desk(browser, cluster, f"https://127.0.0.1:{port}/x/ui/")
            page = proxied.admin()
            page.send("Page.reload")
            page.sees("Recent changes")
            for path in PAGES:
                proxied.go(page, path)
            complaints = proxied.complaints()
            assert not complaints, "\n".join(complaints)
    finally:
        server.terminate()
        server.wait()


@contextlib.contextmanager
def behind_relay(cluster):
    with relay.Relay(cluster.members[0], cluster.folder / "relay") as between, Browser(pin_of(between.server_port)) as browser:
        proxied = Desk(browser, cluster, f"https://127.0.0.1:{between.server_port}/ui/")
        yield between, proxied
        complaints = proxied.complaints(may_fail=True)
        assert not complaints, "\n".join(complaints)


@flow("a truncated response, or one from the proxy itself, is reported as an error", long=True)
def damaged_responses(desk, cluster):
    with behind_relay(cluster) as (between, proxied):
        page = proxied.admin("debugger")
        between.spoils["GET /1.0/cluster/status"] = relay.BREAKS_OFF
        page.fill("Token", mint(cluster))
        page.sees("m1 is not responding.")
        between.spoils["GET /1.0/cluster/status"] = relay.SOMEBODY_ELSE
        page.sees("The response did not come from m1")
        between.spoils.clear()
        page.sees("Result on each member")


@flow("retrying a change whose response was lost does not make the change twice", long=True)
def lost_responses(desk, cluster):
    with behind_relay(cluster) as (between, proxied):
        page = proxied.admin("tokens")
        problem = "document.querySelector('dialog [role=alert]').textContent"
        for damage, message in ((relay.BREAKS_OFF, "is not responding"), (relay.GATEWAY_TIMEOUT, "status 504"), (relay.SOMEBODY_ELSE, "did not come from m1")):
            page.open_dialog("Create token")
            for label, value in {"Subject": "heidi", "Name": damage, "Scopes": "read", "Audience": "@cluster"}.items():
                page.fill(label, value)
            between.spoils["POST /1.0/tokens"] = damage
            page.press("Create token")
            page.until(f"the dialog says {message!r}", f"{problem}.includes({json.dumps(message)})")
            between.spoils.clear()
            page.press("Create token")
            page.until("the member reports the repeated request", f"{problem}.includes('Request ID')")
            page.press("Cancel")
            assert sum(token["name"] == damage for token in cluster.members[0].get("/1.0/tokens")) == 1
