"""compare.py TAUD...: the CPU time and the peak memory of backtests in each taud, and in each peer that this Python has.

Each figure is the median of three runs. The peers run only the workloads that they can express. vectorbt compiles its
functions at their first use, and keeps the result. So each of its workloads runs once before it is measured.
"""
import importlib.util
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
SEARCH = ["--set", "strategy.program.command[2]=5..14/1", "--set", "strategy.program.command[3]=30..49/1"]
FEW = ["--set", "strategy.program.command[2]=5..14/3", "--set", "strategy.program.command[3]=30..49/2"]
WORKLOADS = [
    ("45,000 candles", "plain.yaml", 45_000, []),
    ("a million", "plain.yaml", 1_000_000, []),
    ("200 settings", "plain.yaml", 45_000, SEARCH),
    ("stops and limits", "limits.yaml", 45_000, FEW),
    ("rule and hours", "rule.yaml", 45_000, FEW),
    ("daily, 3 folds", "limits.yaml", "sp500-daily", [*SEARCH, "--folds", "3"]),
    ("candle by candle", "limits.yaml", 5_000, ["--candle-by-candle"]),
]


def cpu_seconds(command, folder):
    """Runs a command, and returns its CPU time with that of its children, and the MiB of its largest process.

    No probe is remembered.
    """
    shutil.rmtree(folder / "cache" / "taudaemon", ignore_errors=True)
    with (folder / "errors").open("w") as errors:
        done = subprocess.Popen(command, cwd=folder / "agent", stdout=subprocess.DEVNULL, stderr=errors,
                                env={**os.environ, "XDG_CACHE_HOME": str(folder / "cache")})
    _, done.returncode, used = os.wait4(done.pid, 0)
    if done.returncode:
        sys.exit(f"{command} failed:\n{(folder / 'errors').read_text()}")
    return used.ru_utime + used.ru_stime, used.ru_maxrss / (1 << 20 if sys.platform == "darwin" else 1 << 10)


def main():
    tauds = [os.path.abspath(each) for each in sys.argv[1:]]
    peers = []
    for name in ("backtesting", "vectorbt"):
        if importlib.util.find_spec(name):
            peers.append(name)
        else:
            print(f"{sys.executable} does not have {name}, so it is left out")
    names = [*map(os.path.basename, tauds), *peers]
    print(f"{'CPU and memory':16}" + "".join(f"{name:>20}" for name in names), flush=True)
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        (folder / "agent").mkdir()
        shutil.copy(HERE.parent.parent / "config/samples/strategies/ema.py", folder / "agent")
        for title, manifest, data, flags in WORKLOADS:
            shutil.copy(HERE / manifest, folder / "agent")
            if isinstance(data, int):
                count, data = data, folder / f"{data}.csv"
                with data.open("w") as out:
                    subprocess.run([sys.executable, HERE / "candles.py", str(count)], stdout=out, check=True)
            commands = [[taud, "backtest", "--config", manifest, "--data", data, "--csv", *flags] for taud in tauds]
            if manifest == "plain.yaml":
                commands += [[sys.executable, HERE / "peers.py", name, data, *["search"] * bool(flags)] for name in peers]
                if "vectorbt" in peers:
                    cpu_seconds(commands[-1], folder)
            rounds = [[cpu_seconds(each, folder) for each in commands] for _ in range(3)]
            medians = [map(statistics.median, zip(*runs)) for runs in zip(*rounds)]
            print(f"{title:16}" + "".join(f"{cpu:9.2f} s{mib:5.0f} MiB" for cpu, mib in medians), flush=True)


main()
