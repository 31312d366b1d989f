"""Counts the processes and threads that a process and its new descendants start.

Prints its own pid when it traces the pid in its argument, and the count after SIGTERM.
The traced processes stop only at a fork and for a signal, so they keep their speed.
"""

import ctypes
import os
import signal
import sys

CONT, SEIZE = 7, 0x4206
TRACE_FORK_VFORK_CLONE = 0b1110
EVENTS_FORK_VFORK_CLONE = (1, 2, 3)
WAIT_FOR_THREADS_TOO = 0x40000000

libc = ctypes.CDLL(None, use_errno=True)
libc.ptrace.argtypes = [ctypes.c_long] * 4
count = 0


def finish(*_: object) -> None:
    print(count)
    sys.exit()


signal.signal(signal.SIGTERM, finish)
if libc.ptrace(SEIZE, int(sys.argv[1]), 0, TRACE_FORK_VFORK_CLONE) != 0:
    sys.exit(f"can't trace {sys.argv[1]}: {os.strerror(ctypes.get_errno())}")
print(os.getpid(), flush=True)
while True:
    pid, status = os.waitpid(-1, WAIT_FOR_THREADS_TOO)
    if os.WIFSTOPPED(status):
        event = status >> 16
        count += event in EVENTS_FORK_VFORK_CLONE
        # A stop without an event is a signal, which the process must still get.
        libc.ptrace(CONT, pid, 0, 0 if event else os.WSTOPSIG(status))
