"""Starts a gRPC application, and calls it through a proxy with forged identity metadata.

Usage: call_with_grpc.py PROXY_PORT APPLICATION_PORT

Reads a token as a JSON string, which is empty for no token. Prints the results of one unary call and one stream."""
import json
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

NAMES = "subject scopes method token-id projects claims name restricted authority uri dns email".split()
# The spelling with dashes is sent twice, because a proxy might replace only the first value.
FORGED = [(f"x-auth-{name}".replace("-", separator), "mallory") for name in NAMES for separator in "--_."]
# Together, these exceed nginx's default limit for a request body.
MESSAGES = [bytes(500_000)] * 3

received = []


def echo(messages, context):
    received.extend(context.invocation_metadata())
    yield from messages


def unary(channel, **options):
    assert channel.unary_unary("/shop.Orders/Echo")(b"order", **options) == b"order"


def stream(channel, **options):
    assert list(channel.stream_stream("/shop.Orders/Echo")(iter(MESSAGES), **options)) == MESSAGES


def result(call, channel, token):
    """Returns the status that the client saw, and the metadata that the application saw."""
    received.clear()
    credentials = [("authorization", f"Bearer {token}")] if token else []
    try:
        call(channel, metadata=FORGED + credentials, timeout=60, wait_for_ready=True)
    except grpc.RpcError as error:
        return {"status": error.code().name, "message": error.details(), "fields": list(received)}
    return {"status": "OK", "fields": list(received)}


proxy_port, application_port = sys.argv[1:]
service = grpc.method_handlers_generic_handler("shop.Orders", {"Echo": grpc.stream_stream_rpc_method_handler(echo)})
application = grpc.server(ThreadPoolExecutor(), [service])
application.add_insecure_port(f"127.0.0.1:{application_port}")
application.start()
with grpc.insecure_channel(f"127.0.0.1:{proxy_port}", [("grpc.enable_http_proxy", 0)]) as proxy:
    token = json.load(sys.stdin)
    print(json.dumps([result(call, proxy, token) for call in (unary, stream)]))
application.stop(None).wait()
