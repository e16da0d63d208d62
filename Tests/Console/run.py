"""Runs the flows against three real members. cluster/console-test calls it."""

import argparse
import os
import pathlib
import signal
import sys
import time
import traceback

import flows
import pictures
from browser import Browser
from desk import Desk
from members import Cluster


def main():
    parser = argparse.ArgumentParser(prog="cluster/console-test")
    parser.add_argument("--all", action="store_true", help="also what takes long")
    parser.add_argument("--long", action="store_true", help="only that")
    parser.add_argument("--only", default="", help="only flows whose claim has this text")
    parser.add_argument("--pages", help="a folder with the console's files, in place of those in the program")
    parser.add_argument("--binary", default=os.environ.get("CREDENCE_BINARY"), required="CREDENCE_BINARY" not in os.environ)
    parser.add_argument("--pictures", type=pathlib.Path, help="make pictures there instead")
    parser.add_argument("--entries", type=int, default=0, help="with --pictures: so many certificates for that of Trusted")
    options = parser.parse_args()
    chosen = [one for one in flows.FLOWS if options.only in one[0] and (options.all or options.only or one[2] == options.long)]
    failed = []
    # Whoever ends this ends its members too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with Cluster(options.binary, options=["--console", os.path.abspath(options.pages)] if options.pages else []) as cluster, Browser(cluster.public_key_pin()) as browser:
        if options.pictures:
            return pictures.take(Desk(browser, cluster), cluster, options.pictures, options.entries, options.all)
        for claim, work, _, may_fail in chosen:
            desk, begun = Desk(browser, cluster), time.monotonic()
            try:
                work(desk, cluster)
                complaints = desk.complaints(may_fail)
                assert not complaints, "\n".join(complaints)
                print(f"passed  {claim} ({time.monotonic() - begun:.1f} s)", flush=True)
            except Exception as error:
                failed.append(claim)
                print(f"FAILED  {claim}\n{error}", flush=True)
                if not isinstance(error, AssertionError):
                    traceback.print_exc()
                if folder := os.environ.get("CREDENCE_PICTURES"):
                    for number, page in enumerate(desk.pages):
                        page.picture(f"{folder}/failed-{len(failed)}-{number}.png")
            finally:
                desk.close()
    print(f"{len(chosen) - len(failed)} passed, {len(failed)} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
