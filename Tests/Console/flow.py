"""The list of flows. A flow is one thing that a user does with the console, named by the result that it checks."""

FLOWS = []
PAGES = ["", "tokens", "certificates", "authorities", "clients", "people", "roles", "keys", "issuers", "revocations", "debugger", "audit", "members", "metrics", "settings"]
IN_EFFECT = "In effect on every member"


def flow(claim, long=False, may_fail=False):
    """With `may_fail`, the flow expects some HTTP requests to fail."""
    def register(work):
        FLOWS.append((claim, work, long, may_fail))
        return work
    return register
