import json
import runpy


class StrategyResolver:
    @staticmethod
    def load_strategy(config):
        """Its parameter file is a plain dict of attributes."""
        folder = config["user_data_dir"] / "strategies"
        [module] = folder.glob("*.py")
        strategy = runpy.run_path(str(module))[config["strategy"]]()
        for parameters in folder.glob("*.json"):
            vars(strategy).update(json.loads(parameters.read_text()))
        return strategy
