# An agent that buys once and never sells, for controllers/test/e2e/install. The built-in signal would sell
# within three ticks. The image is only there for its Python.
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: last}
spec:
  tick: {interval: 1s, deadline: 5s}  # a busy machine must not be a reason to sell
  economics: {tradeQuantity: "1"}
  strategy:
    program:
      image: registry.example/eth-model:1.4
      command:
      - /usr/bin/python3
      - -c
      - |
        import http.server, json, os, signal, sys
        class Long(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                question = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps({"tick": question["tick"], "want": "long"}).encode())
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
        http.server.HTTPServer((os.environ["HOST"], int(os.environ["PORT"])), Long).serve_forever()
