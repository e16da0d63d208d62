"""Sends auth subrequests to a member as Envoy does when configured with the project's examples.

`envoy` reads an example. It returns a function that builds the subrequest for a client's request, and the response
headers that the proxy forwards.

Reads {"file", "replace": {TEXT: TEXT}, "requests": [{"method", "target", "fields", "certificate"}]} and prints the responses."""
import http.client
import json
import re
import sys
from urllib.parse import quote, urlsplit

import yaml


def envoy(text):
    """Parses with Envoy's schema. ext_authz keeps the method, prepends path_prefix to the path and query, and sends Authorization."""
    from envoy.config.bootstrap.v3 import bootstrap_pb2
    from envoy.extensions.filters.http.cors.v3 import cors_pb2  # noqa: F401, named by the file
    from envoy.extensions.filters.http.ext_authz.v3 import ext_authz_pb2
    from envoy.extensions.filters.http.header_mutation.v3 import header_mutation_pb2
    from envoy.extensions.filters.http.router.v3 import router_pb2  # noqa: F401, named by the file
    from envoy.extensions.filters.network.http_connection_manager.v3 import http_connection_manager_pb2
    from envoy.extensions.transport_sockets.tls.v3 import tls_pb2  # noqa: F401, named by the mTLS example
    from google.protobuf import json_format

    bootstrap = json_format.ParseDict(yaml.safe_load(text), bootstrap_pb2.Bootstrap())
    manager, filter = http_connection_manager_pb2.HttpConnectionManager(), ext_authz_pb2.ExtAuthz()
    assert bootstrap.static_resources.listeners[0].filter_chains[0].filters[0].typed_config.Unpack(manager)
    mutation = header_mutation_pb2.HeaderMutation()
    assert manager.http_filters[0].typed_config.Unpack(mutation), "the client's identity headers are removed before ext_authz runs"
    removed = mutation.mutations.request_mutations[0].remove_on_match.key_matcher.safe_regex.regex
    # Envoy matches the whole header name, in lower case.
    assert all(re.fullmatch(removed, name) for name in ["x-auth-subject", "x.auth.subject", "x_auth-scopes", "x-auth-token.id"])
    assert not re.fullmatch(removed, "authorization")
    assert manager.http_filters[-2].typed_config.Unpack(filter) and not filter.failure_mode_allow
    service = filter.http_service
    added = {field.key: field.value for field in service.authorization_request.headers_to_add}
    kept = [pattern.exact for pattern in service.authorization_response.allowed_upstream_headers.patterns]

    def question(method, target, fields):
        own = {name: value for name, value in fields.items() if name == "Authorization"}
        return method, service.server_uri.uri + service.path_prefix + target, own | added | {"Content-Length": "0"}

    return question, kept


given = json.load(sys.stdin)
text = open(given["file"]).read()
for old, new in given["replace"].items():
    assert old in text, old
    text = text.replace(old, new)
question, kept = envoy(text)
answers = []
for request in given["requests"]:
    method, url, fields = question(request["method"], request["target"], request["fields"])
    # Envoy replaces this placeholder with the client's certificate as percent-encoded PEM.
    fields = {name: value.replace("%DOWNSTREAM_PEER_CERT%", quote(request.get("certificate", ""))) for name, value in fields.items()}
    place = urlsplit(url)
    member = http.client.HTTPConnection(place.netloc, timeout=10)
    member.request(method, url[len(f"{place.scheme}://{place.netloc}"):], headers=fields)
    answer = member.getresponse()
    answers.append({"status": answer.status, "fields": {name.lower(): answer.headers[name] for name in kept if name in answer.headers}})
    member.close()
print(json.dumps(answers))
