"""The worst strategy that we could think of. It is for tests: never trade with it.

It lies, floods, responds to stale requests, hangs, and dies. Whatever it does, nothing is bought that
the specs forbid, and nothing that is held stays unsold.
"""
import json
import random
import sys
import time

chance = None
for line in sys.stdin:
    tick = json.loads(line)["tick"]
    chance = chance or random.Random(tick)  # after each start it does something else
    response = {"tick": tick, "want": chance.choice(["long", "long", "long", "flat", "keep"])}
    what = chance.random()
    if what < 0.0001:
        sys.exit(3)
    elif what < 0.0002:
        response["why"] = "x" * 100_000
    elif what < 0.0003:
        time.sleep(0.5)
    elif what < 0.0006:
        response["tick"] = tick - 1
    elif what < 0.0009:
        continue
    elif what < 0.01:
        response["want"] = chance.choice(["buy everything", None, 7, {"long": True}, "LONG"])
    elif what < 0.02:
        response["why"] = "\u0000\ufffd<script>" * 100
    elif what < 0.03:
        print("long", flush=True)
    print(json.dumps(response), flush=True)
    if what > 0.999:
        print(json.dumps(response), flush=True)  # an unsolicited response
