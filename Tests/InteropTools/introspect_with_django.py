"""Tests Django OAuth Toolkit as a resource server, with its default cache settings and the bounded introspection URL."""

import json
import os
import sys
import time

import django
import requests
from django.conf import settings

BOUND_SECONDS = 5

given = json.load(sys.stdin)
os.environ["REQUESTS_CA_BUNDLE"] = given["ca"]
os.environ["no_proxy"] = "*"
settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["reports.example"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "oauth2_provider"],
    OAUTH2_PROVIDER={
        "RESOURCE_SERVER_INTROSPECTION_URL": given["member"] + "/oauth2/introspect?exp=bounded",
        "RESOURCE_SERVER_INTROSPECTION_CREDENTIALS": (given["client_id"], given["client_secret"]),
    },
)
django.setup()

# These modules read the settings when they are imported.
from django.core.management import call_command  # noqa: E402
from django.http import HttpResponse  # noqa: E402
from django.test import RequestFactory  # noqa: E402
from oauth2_provider.decorators import protected_resource  # noqa: E402

call_command("migrate", verbosity=0)
authorization = {"Authorization": "Bearer " + given["token"]}


@protected_resource(scopes=["reports"])
def view(request):
    return HttpResponse(request.resource_owner.username)


def get():
    return view(RequestFactory().get("/", secure=True, headers={"Host": "reports.example", **authorization}))


response = get()
assert (response.status_code, response.content) == (200, b"alice"), response

revocation = requests.post(given["member"] + "/oauth2/revoke", data={"token": given["token"]}, headers=authorization, timeout=30)
revocation.raise_for_status()
acknowledged = time.monotonic()
while True:
    # The time is read before the request, so a slow machine cannot make an acceptance look late.
    age = time.monotonic() - acknowledged
    if get().status_code != 200:
        break
    assert age <= BOUND_SECONDS, f"the token was accepted {age:.1f} s after its revocation"
    time.sleep(0.1)
print(f"rejected after {age:.1f} s")
