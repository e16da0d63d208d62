#!/usr/bin/env python3
"""usage: load.py SECONDS URL...

Sends requests without retries until the time is over or /tmp/stop appears. It fails if any response is wrong.
"""
import concurrent.futures
import http.client
import pathlib
import ssl
import sys
import time
import urllib.parse

end = time.monotonic() + int(sys.argv[1])
stop = pathlib.Path("/tmp/stop")
stop.unlink(missing_ok=True)


def run(url, token, expected, keeps_connection):
    parts = urllib.parse.urlsplit(url)
    headers = {"Authorization": "Bearer " + pathlib.Path(f"/client/{token}.token").read_text().strip()}
    if parts.scheme == "https":
        connection = http.client.HTTPSConnection(parts.netloc, timeout=5, context=ssl.create_default_context(cafile="/client/ca.crt"))
    else:
        connection = http.client.HTTPConnection(parts.netloc, timeout=5)
    count, failures = 0, []
    while time.monotonic() < end and not stop.exists():
        try:
            connection.request("GET", parts.path, headers=headers)
            response = connection.getresponse()
            response.read()
            result = response.status
        except (OSError, http.client.HTTPException) as error:
            result = repr(error)
        count += 1
        if result != expected:
            failures.append((time.strftime("%T"), result))
        if result != expected or not keeps_connection:
            connection.close()
        time.sleep(0.2)
    print(f"{url}, {token} token: {len(failures)} of {count} requests failed {failures[:10] or ''}\n", end="")
    return count > 0 and not failures


clients = [(url, *kind) for url in sys.argv[2:] for kind in [("valid", 200, False), ("valid", 200, True), ("revoked", 401, False)]]
with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
    sys.exit(0 if all(pool.map(lambda client: run(*client), clients)) else 1)
