"""The fields that the console recovers from the texts of an older member."""

import json
import lzma
import os
import pathlib
import subprocess
import tempfile

from flow import flow
from members import Cluster

RELEASED = pathlib.Path(os.environ.get("CREDENCE_RELEASED", "../shared/released")) / "747a7fc" / "credence.xz"
STEP_FIELDS = ("token_id", "secret_replaced", "revocation_id")


def responses(binary: str, folder: pathlib.Path) -> dict:
    """Causes each condition on a new member. The IDs in `expected` are what the console must find."""
    with Cluster(binary, count=1) as cluster:
        member = cluster.members[0]
        member.command("trust", "add-certificate", str(folder / "till.crt"), "--name", "till")
        create = ("token", "create", "--api-key", "--subject", "a", "--audience", "a", "--name", "a")
        old = member.command(*create).strip()
        key_id = member.get("/1.0/tokens?recursion=1&name=a")[0]["id"]
        new = member.command("token", "rotate", key_id, "--overlap", "0").strip()
        revocation = member.post("/1.0/revocations", {"subject": "a"})["id"]

        def step(token: str, check: str) -> dict:
            steps = member.post("/1.0/tokens/explain", {"token": token})["steps"]
            return next(one for one in steps if one["check"] == check)

        return {
            "plan": member.post("/1.0/revoke", {"text": "0x1234567890", "dry_run": True}),
            "steps": [step(old, "key"), step(new, "key"), step(new, "revocation")],
            "expected": [[key_id, True, None], [key_id, False, None], [None, None, revocation]],
        }


@flow("the console finds in the texts of 0.7.0 what a current member sends in fields")
def older_texts(desk, cluster) -> None:
    page = desk.admin()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        request = ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=till"]
        files = ["-set_serial", "0x1234567890", "-keyout", "till.key", "-out", "till.crt"]
        subprocess.run(request + files, cwd=folder, check=True, capture_output=True)
        current = responses(cluster.binary, folder)
        assert [[step.get(field) for field in STEP_FIELDS] for step in current["steps"]] == current["expected"], current
        [match] = current["plan"]["serial_matches"]
        if not RELEASED.exists():
            print(f"SKIPPED: the comparison with 0.7.0 needs {RELEASED}", flush=True)
            return
        binary = folder / "credence"
        binary.write_bytes(lzma.decompress(RELEASED.read_bytes()))
        binary.chmod(0o700)
        older = responses(str(binary), folder)

    module = "import(document.querySelector('script').src.replace('main.js', 'older-members.js'))"
    found = page.run(f"""{module}.then(older => ({{
        matches: older.serialMatches({json.dumps(older["plan"]["message"])}),
        steps: {json.dumps(older["steps"])}.map(older.completeStep),
    }}))""")
    assert [[step.get(field) for field in STEP_FIELDS] for step in found["steps"]] == older["expected"], found
    [recovered] = found["matches"]
    assert "till" in recovered["owner"] and match["fingerprint"].startswith(recovered["fingerprint"]), found
