"""Runs all scenarios against one cluster of three members. Tests/Scripts/company-ca-test calls it."""

import os
import signal
import sys
import tempfile
import unittest
from pathlib import Path

from generated import GeneratedCA
from members import Cluster
from scenario import Scenario


def main() -> int:
    # unittest catches SystemExit, so termination must raise KeyboardInterrupt to stop the members.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    arguments = ["company-ca-test", "discover", "--verbose", "-s", str(Path(__file__).parent), *sys.argv[1:]]

    with tempfile.TemporaryDirectory(prefix="credence-test-cas-") as home:
        os.environ["HOME"] = home
        Scenario.system_ca = GeneratedCA(Path(home), "System CA")
        environment = {"SSL_CERT_FILE": str(Scenario.system_ca.file)}
        with Cluster(os.environ["CREDENCE_BINARY"], environment=environment) as cluster:
            Scenario.cluster = cluster
            Scenario.cluster_ca = cluster.members[0].command("cluster", "certificate", "--authority")
            result = unittest.main(module=None, argv=arguments, exit=False).result

    for _, reason in result.skipped:
        print(f"SKIPPED: {reason}")
    # cluster/test repeats lines of this form in its summary.
    for test, trace in result.failures + result.errors:
        print(f"{test.id()}: error: {trace.strip().splitlines()[-1]}")
    return 0 if result.wasSuccessful() and result.testsRun > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
