package agent

import (
	"testing"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
)

func TestProgramIsDeniedThePortOfListen(t *testing.T) {
	for listen, want := range map[string]uint16{"127.0.0.1:8080": 8080, "[::1]:9000": 9000, ":0": 0} {
		c := config.Config{Strategy: config.Strategy{Exec: []string{"python3"}}}
		c.Report.Listen = listen
		if found := NewStrategy(&c, 0, logr.Discard()).(*strategy.Exec).Port; found != want {
			t.Errorf("%s: expected port %d, found %d", listen, want, found)
		}
	}
}

func TestLiveNeedsAFlagWhereAProgramCannotBeConfined(t *testing.T) {
	program := []string{"python3"}
	for name, c := range map[string]struct {
		config  config.Config
		lacks   error
		refused bool
	}{
		"live": {config.Config{Mode: config.ModeLive, Strategy: config.Strategy{Exec: program}},
			sandbox.ErrUnsupported, true},
		"with the flag": {config.Config{
			Mode:     config.ModeLive,
			Strategy: config.Strategy{Exec: program, Unconfined: true},
		}, sandbox.ErrUnsupported, false},
		"with a sandbox": {config.Config{Mode: config.ModeLive, Strategy: config.Strategy{Exec: program}}, nil, false},
		"no program":     {config.Config{Mode: config.ModeLive}, sandbox.ErrUnsupported, false},
		"on paper": {config.Config{Mode: config.ModePaper, Strategy: config.Strategy{Exec: program}},
			sandbox.ErrUnsupported, false},
	} {
		if err := checkSandbox(&c.config, c.lacks); (err != nil) != c.refused {
			t.Errorf("%s: expected a refusal to be %v, found %v", name, c.refused, err)
		}
	}
}
