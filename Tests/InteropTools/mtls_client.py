"""A TLS client that keeps connections open and resumes sessions between steps.

Reads {"port", "directory", "steps"} and prints one result for each request. A step is one of:
  {"run": SHELL_COMMAND}
  {"connection": NAME, "certificate": BASE, "resume": NAME, "by_address": true, "tls12": true, "target": TEXT, "headers": {NAME: VALUE}}
A request opens its connection unless one of that name exists. It never reconnects."""
import http.client
import json
import os
import socket
import ssl
import subprocess
import sys

given = json.load(sys.stdin)
os.chdir(given["directory"])
connections = {}


def connect(step):
    if "resume" in step:
        earlier = connections[step["resume"]]
        context, session = earlier.context, earlier.session
    else:
        context, session = ssl.create_default_context(cafile="server.crt"), None
        context.check_hostname = "by_address" not in step
        if "tls12" in step:
            context.maximum_version = ssl.TLSVersion.TLSv1_2
        if "certificate" in step:
            context.load_cert_chain(step["certificate"] + ".crt", step["certificate"] + ".key")
    plain = socket.create_connection(("127.0.0.1", given["port"]), timeout=30)
    return context.wrap_socket(plain, server_hostname=None if "by_address" in step else "localhost", session=session)


results = []
for number, step in enumerate(given["steps"]):
    if "run" in step:
        subprocess.run(["bash", "-euc", step["run"]], check=True, stdout=sys.stderr)
        continue
    name = step.get("connection", number)
    if name not in connections:
        connections[name] = connect(step)
    connection = connections[name]
    host = "127.0.0.1" if "by_address" in step else "localhost"
    lines = [f"GET {step.get('target', '/page')} HTTP/1.1", f"Host: {host}:{given['port']}"]
    lines += [f"{header}: {value}" for header, value in step.get("headers", {}).items()]
    connection.sendall("\r\n".join(lines + ["", ""]).encode())
    response = http.client.HTTPResponse(connection)
    response.begin()
    challenge = response.getheader("WWW-Authenticate", "")
    results.append({"status": response.status, "challenge": challenge, "body": response.read().decode(), "resumed": connection.session_reused})
print(json.dumps(results))
