import json
import runpy


class StrategyResolver:
    @staticmethod
    def load_strategy(config):
        folder = config["user_data_dir"] / "strategies"
        [module] = folder.glob("*.py")
        strategy = runpy.run_path(str(module))[config["strategy"]]()
        for parameters in folder.glob("*.json"):
            spaces = json.loads(parameters.read_text())["params"]
            vars(strategy).update(spaces.get("stoploss", {}))
            for name, value in spaces.get("buy", {}).items():
                getattr(strategy, name).value = value
        strategy.minimal_roi = {int(age): roi for age, roi in strategy.minimal_roi.items()}
        return strategy
