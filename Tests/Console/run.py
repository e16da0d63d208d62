"""Runs the flows against three real members. Tests/Scripts/console-test calls it."""

import argparse
import importlib
import os
import pathlib
import signal
import sys
import time
import traceback

import pictures
from browser import Browser
from desk import Desk
from flow import FLOWS
from members import Cluster

# Flows run in this order. The last ones stop members and add thousands of keys and certificates.
for topic in ("sign_in", "credentials", "authorities", "certificates", "access", "files", "roles", "revocation", "display", "network", "lists", "dialogs", "search", "overview", "cluster"):
    importlib.import_module(f"flows_{topic}")


def main():
    parser = argparse.ArgumentParser(prog="Tests/Scripts/console-test")
    parser.add_argument("--all", action="store_true", help="also run the long flows")
    parser.add_argument("--long", action="store_true", help="run only the long flows")
    parser.add_argument("--only", action="append", default=[], help="run only the flows whose name contains this text")
    parser.add_argument("--pages", help="serve the console from this directory")
    parser.add_argument("--binary", default=os.environ.get("CREDENCE_BINARY"), required="CREDENCE_BINARY" not in os.environ)
    parser.add_argument("--pictures", type=pathlib.Path, help="write screenshots to this directory instead of testing")
    options = parser.parse_args()
    chosen = [one for one in FLOWS if (any(text in one[0] for text in options.only) if options.only else options.all or one[2] == options.long)]
    failed = []
    # Stop the members when this process is terminated.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with Cluster(options.binary, options=["--console", os.path.abspath(options.pages)] if options.pages else []) as cluster, Browser(cluster.public_key_pin()) as browser:
        if options.pictures:
            return pictures.take(Desk(browser, cluster), cluster, options.pictures, options.all)
        for claim, work, _, may_fail in chosen:
            desk, begun = Desk(browser, cluster), time.monotonic()
            try:
                work(desk, cluster)
                complaints = desk.complaints(may_fail)
                assert not complaints, "\n".join(complaints)
                print(f"passed  {claim} ({time.monotonic() - begun:.1f} s)", flush=True)
            except Exception as error:
                # An assertion without a message is identified by its line.
                reason = str(error) or traceback.extract_tb(error.__traceback__)[-1].line
                failed.append((claim, reason.partition("\n")[0]))
                print(f"FAILED  {claim}\n{reason}", flush=True)
                if not isinstance(error, AssertionError):
                    traceback.print_exc()
                if folder := os.environ.get("CREDENCE_PICTURES"):
                    for number, page in enumerate(desk.pages):
                        page.picture(f"{folder}/failed-{len(failed)}-{number}.png")
            finally:
                desk.close()
    # The summary of cluster/test shows only the last lines of this output.
    for claim, reason in failed:
        print(f"FAILED  {claim}: {reason}")
    print(f"{len(chosen) - len(failed)} passed, {len(failed)} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
