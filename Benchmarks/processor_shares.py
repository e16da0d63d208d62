"""Measures the CPU use of the given processes.

    processor_shares.py SECONDS PID...

Prints one line per process, in percent of a core. Each process's CPU time is divided by the time between its own two readings,
so the time spent reading the others does not affect it.
"""

import ctypes
import sys
import time


def clock_of(pid: int) -> int:
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)):
        sys.exit(f"process {pid} has ended")
    return clock.value


def read(clocks: list[int]) -> list[tuple[float, float]]:
    return [(time.clock_gettime(clock), time.monotonic()) for clock in clocks]


def main() -> None:
    clocks = [clock_of(int(pid)) for pid in sys.argv[2:]]
    before = read(clocks)
    time.sleep(float(sys.argv[1]))
    for (used_before, began), (used, ended) in zip(before, read(clocks)):
        print(f"{100 * (used - used_before) / (ended - began):.2f}")


if __name__ == "__main__":
    main()
