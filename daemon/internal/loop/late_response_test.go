package loop_test

import "testing"

func TestOvertakenResponseKeepsItsStopAndItsShare(t *testing.T) {
	const (
		bought = "10m0s buy Kernel"
		// The response takes 8 s, and the next candle closes after 5 s.
		overtaken = "=8s 47h59m55s start 47h59m56s "
		holds     = holder + "stop "
	)
	runScripts(t, []scripted{
		{"a stop", "", holds + "protect" + overtaken + "keep 48h1m price=94 48h2m",
			topics{"trades": bought + ", 48h1m4s sell StopLoss"}},
		{"a stop, and then a long", "", holds + "protect" + overtaken + "long 48h1m price=94 48h2m",
			topics{"trades": bought + ", 48h1m4s sell StopLoss"}},
		{"a share", "", holds + "halve" + overtaken + "keep 48h1m",
			topics{"trades": bought + ", 48h0m3s sell ScaleOut"}},
		{"a long does not buy", "", "long" + overtaken + "keep 48h1m", topics{"trades": ""}},
		{"a stop is not meant for the next buy", "", "protect" + overtaken + "long 48h1m price=94 48h2m",
			topics{"trades": "48h0m3s buy Kernel"}},
	})
}

func TestLateCandleIsNotASilentStrategy(t *testing.T) {
	const spec = everyHour + "strategy: {silentTicks: 2}"
	runScripts(t, []scripted{
		{"sells nothing", spec, "1m long start 2m candles=down 3h5m", topics{"trades": "1m0s buy Kernel"}},
		{"resets no count", spec, "1m long start 2m crash 1h5m candles=down 2h59m50s candles=up 3h5m",
			topics{"trades": "1m0s buy Kernel, 3h1m2s sell StrategyFlat"}},
	})
}
