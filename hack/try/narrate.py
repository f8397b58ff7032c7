"""Narrates an agent's orders, and the first buy that a loss limit refuses after each.

    taud ledger show --json --follow | narrate.py taud why

The records choose the moments, and the command in the arguments words them.
"""
import json
import signal
import subprocess
import sys

signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C is the usual end, and needs no traceback


def say(text):
    print(text, flush=True)


def explain(tick):
    why = subprocess.run([*sys.argv[1:], "--tick", str(tick)], stdout=subprocess.PIPE, text=True, check=False).stdout
    why = why.partition("\nloss limits: ")[0]  # the dashboard has them
    say("  " + why[why.find("tick "):].strip())  # without the agent's name


def refused_by_limit(tick):
    wanted = tick["facts"].get("want")  # after a stop, a long that lasts doesn't count
    return wanted == "long" and tick.get("blocked") in ("MaxDailyLoss", "MaxTotalLoss", "RiskLimit")


refusal_told = False
for line in sys.stdin:
    record = json.loads(line)
    if record["kind"] == "tick" and "act" in record:
        explain(record["tick"])
        refusal_told = False
    elif record["kind"] == "outcome" and record["side"] == "sell" and record.get("fills"):
        books = record["books"]
        say(f"      That trade made {float(books['trade_pnl']):+,.2f}. "
            f"The agent has {float(books['cash']):,.2f} of its {float(books['capital']):,.2f}.")
    elif record["kind"] == "tick" and refused_by_limit(record) and not refusal_told:
        explain(record["tick"])
        refusal_told = True
        say("""
A loss limit has stopped the strategy. It can keep asking, and the agent keeps refusing: see the
dashboard. Next, press Ctrl-C, edit the strategy or its limits, and run make try again.""")
