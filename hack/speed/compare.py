"""compare.py TAUD: the CPU time of three workloads in taud, and in each peer that this Python has.

vectorbt compiles its functions at their first use, and keeps the result. So each of its workloads runs once before
it is measured.
"""
import importlib.util
import os
import pathlib
import resource
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
SEARCH = ["--set", "strategy.program.command[2]=5..14/1", "--set", "strategy.program.command[3]=30..49/1"]
WORKLOADS = [("45,000 candles", 45_000, False), ("a million", 1_000_000, False), ("200 settings", 45_000, True)]


def cpu_seconds(command, folder):
    """Runs a command, and returns its CPU time with that of its children. No probe is remembered."""
    shutil.rmtree(folder / "cache" / "taudaemon", ignore_errors=True)
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=folder / "agent", capture_output=True, text=True,
                          env={**os.environ, "XDG_CACHE_HOME": str(folder / "cache")})
    if done.returncode:
        sys.exit(f"{command} failed:\n{done.stderr}")
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main():
    taud = os.path.abspath(sys.argv[1])
    peers = []
    for name in ("backtesting", "vectorbt"):
        if importlib.util.find_spec(name):
            peers.append(name)
        else:
            print(f"{sys.executable} does not have {name}, so it is left out")
    print(f"{'CPU seconds':16}" + "".join(f"{name:>13}" for name in ["taud", *peers]), flush=True)
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        (folder / "agent").mkdir()
        shutil.copy(HERE / "plain.yaml", folder / "agent")
        shutil.copy(HERE.parent.parent / "config/samples/strategies/ema.py", folder / "agent")
        for title, count, search in WORKLOADS:
            data = folder / f"{count}.csv"
            with data.open("w") as out:
                subprocess.run([sys.executable, HERE / "candles.py", str(count)], stdout=out, check=True)
            commands = [[taud, "backtest", "--config", "plain.yaml", "--data", data, "--csv", *SEARCH * search]]
            commands += [[sys.executable, HERE / "peers.py", name, data, *["search"] * search] for name in peers]
            if "vectorbt" in peers:
                cpu_seconds(commands[1 + peers.index("vectorbt")], folder)
            print(f"{title:16}" + "".join(f"{cpu_seconds(each, folder):13.1f}" for each in commands), flush=True)


main()
