import json
import sys

for line in sys.stdin:
    print(json.dumps({"tick": json.loads(line)["tick"], "want": "long"}))
