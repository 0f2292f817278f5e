"""Runs a shell command, and prints its cost as JSON. Usage: measure.py COMMAND

Unlike `time`, this also counts processes that their parent does not wait for.
"""

import contextlib
import ctypes
import json
import os
import resource
import signal
import subprocess
import sys
import time

PR_SET_CHILD_SUBREAPER = 36

if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0):
    sys.exit("cannot adopt the orphans of the command")
began = time.monotonic()
shell = subprocess.Popen(["bash", "--norc", "-ec", sys.argv[1]], stdout=subprocess.DEVNULL, start_new_session=True)
try:
    code = shell.wait()
    seconds = time.monotonic() - began
finally:
    # As in a container, nothing outlives the shell.
    with contextlib.suppress(ProcessLookupError):
        os.killpg(shell.pid, signal.SIGKILL)
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(json.dumps({"seconds": seconds, "cpu": used.ru_utime + used.ru_stime, "mebibytes": used.ru_maxrss // 1024}))
sys.exit(code)
