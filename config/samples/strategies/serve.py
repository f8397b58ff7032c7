"""Turns a strategy that reads and writes lines, such as ema.py, into a service.

A container in Kubernetes must be a service. With this file it runs the very script that you backtested:

    python3 serve.py ema.py 5 20

If the script ends, the service ends at the next request, and Kubernetes starts both again.
"""
import json
import os
import signal
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

if len(sys.argv) < 2:
    sys.exit("usage: serve.py SCRIPT.py [ARGUMENT...]")

script = subprocess.Popen([sys.executable, *sys.argv[1:]], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
started, lock = False, threading.Lock()


def forward(request):
    """Returns the script's response to one request."""
    global started
    with lock:
        if started:  # a restarted daemon resends its history, and the script has seen those bars
            request.pop("history", None)
        started = True
        try:
            script.stdin.write(json.dumps(request).encode() + b"\n")
            script.stdin.flush()
        except BrokenPipeError:
            pass  # the script has exited, and will not respond
        response = script.stdout.readline()
        if not response:
            print(f"{sys.argv[1]} ended with exit code {script.wait()}", file=sys.stderr, flush=True)
            os._exit(1)
        return response


class Strategy(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # otherwise a response waits 40 ms between its header and its body

    def do_POST(self):
        response = forward(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(response)))
        self.end_headers()
        self.wfile.write(response)

    def log_message(self, *_):
        pass


# As the first process of a container, Python ignores SIGTERM unless it has a handler.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
ThreadingHTTPServer((os.environ.get("HOST", "127.0.0.1"), int(os.environ.get("PORT", "8000"))), Strategy).serve_forever()
