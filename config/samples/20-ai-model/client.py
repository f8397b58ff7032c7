"""Asks an agent over MCP to buy for a million dollars. This script stands in for an AI model."""

import json
import os
import sys
import urllib.error
import urllib.request


def call(tool, **arguments):
    """Returns the result of a tool. The agent keeps no sessions, so one request is enough."""
    message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
    with open(os.environ["TOKEN_FILE"]) as file:
        headers = {
            "Authorization": "Bearer " + file.read().strip(),
            "Content-Type": "application/json",
            "Accept": "application/json, text/event-stream",
        }
    request = urllib.request.Request(os.environ["MCP_URL"], json.dumps(message).encode(), headers)
    try:
        with urllib.request.urlopen(request, timeout=60) as response:
            reply = json.load(response)
    except urllib.error.HTTPError as error:
        sys.exit(f"The agent refused the request: {error.read().decode()}")
    except OSError as error:
        sys.exit(f"{request.full_url} can't be reached: {error}")
    if "error" in reply or reply["result"].get("isError"):
        sys.exit(f"The tool {tool} failed: {reply}")
    return reply["result"]["structuredContent"]


print("Asking to buy for 1,000,000 USD.")
# The id stays the same, so a second run of this script can't buy again.
proposal = call("propose", want="long", amount="1000000", id="first-trade", why="a script tests the limits")
if proposal.get("repeat"):
    print("The agent has seen this id before, so it only repeats its earlier result.")
fills = proposal.get("order", {}).get("fills")
if not fills:
    sys.exit(proposal["explanation"])
print(f"The agent bought for {sum(float(f['price']) * float(f['quantity']) for f in fills):,.2f} USD.")
