"""Runs a command on a pseudo-terminal and copies its output, so that taud run narrates into a pipe."""
import errno
import os
import signal
import subprocess
import sys

ours, theirs = os.openpty()
with subprocess.Popen(sys.argv[1:], stdout=theirs) as command:
    os.close(theirs)
    for each in signal.SIGINT, signal.SIGTERM:
        signal.signal(each, lambda number, _: command.send_signal(number))
    try:
        for line in open(ours, encoding="utf-8"):
            # Others may read a log, so it does not get the link to the dashboard.
            if line.strip() and "#token=" not in line and "Keep it secret" not in line:
                os.write(1, line.encode())
    except OSError as error:
        if error.errno != errno.EIO:  # Linux reports the end of the output as EIO
            command.terminate()
sys.exit(command.returncode)
