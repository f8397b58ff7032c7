package docs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/test/e2e/docs"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const root = "../../../.."

// runningFlat starts an agent that never holds a position, because nobody approves its buys.
const runningFlat = `mkdir agent
cd agent
echo '{apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon, metadata: {name: first},
  spec: {tick: {interval: 1s}, economics: {tradeQuantity: "1"}, risk: {approval: {}},
    oracle: {sources: [{name: simulated, simulated: {stepBps: 20}}]}}}' >agent.yaml
taud run`

// crossover writes the agent of docs/strategies/python.md, with which later pages continue.
const crossover = `mkdir mine && cd mine
for file in agent.yaml cross.py; do
  sed -n "/ title=\"$file\"$/,/^\x60\x60\x60$/{//!p}" ../docs/strategies/python.md >$file
done`

// given makes what a page takes for granted.
var given = map[string]string{
	"docs/trading/exchanges.md":         "taud init --mcp --markets BTC/USDT,ETH/USDT ai\ncd ai",
	"docs/trading/uniswap.md":           "touch my_strategy.py",
	"docs/reference/troubleshooting.md": "taud init agent\ncd agent\ntaud run",
	"docs/strategies/backtest.md":       crossover,
	"docs/strategies/data.md":           crossover,
	"docs/kubernetes/recovery.md":       "taud init agent\ncd agent\ntaud run\nctrl_c",
	"docs/trading/daily.md":             runningFlat,
}

func TestCommandsOfThePagesWorkLong(t *testing.T) {
	tier.Long(t)
	for _, program := range []string{"python3", "curl", "openssl"} {
		tier.Program(t, program)
	}
	pages := docs.Pages(t, root)
	repository := docs.Repository(t, root)
	t.Run("in sentences and tables", func(t *testing.T) {
		t.Parallel()
		commandsInTextExist(t, pages, repository)
	})
	for _, p := range pages {
		if p.HasCommands(false) {
			t.Run(p.Name, func(t *testing.T) {
				t.Parallel()
				p.Run(t, repository, false, given[p.Name])
			})
		}
	}
}

var (
	// inline matches a command in a sentence or a table.
	inline = regexp.MustCompile("`((?:kubectl tau|taud|make) [^`]+)`")
	// name matches the name of a command, in contrast to a flag or an argument.
	name = regexp.MustCompile(`^[a-z][a-z-]*$`)
)

// commandsInTextExist looks up each command and its flags in the program's own help.
func commandsInTextExist(t *testing.T, pages []docs.Page, repository string) {
	makefile, err := os.ReadFile(filepath.Join(repository, "Makefile"))
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range pages {
		for _, match := range inline.FindAllStringSubmatch(p.Text, -1) {
			words := strings.Fields(match[1])
			if words[0] == "make" {
				if !strings.Contains(string(makefile), "\n"+words[1]+": ") {
					t.Errorf("%s: expected a target of the Makefile, found `%s`", p.Name, match[1])
				}
				continue
			}
			program := words[0]
			if program == "kubectl" {
				program = "kubectl-tau"
				words = words[1:]
			}
			command := words[1:]
			if end := slices.IndexFunc(command, func(w string) bool { return !name.MatchString(w) }); end >= 0 {
				command = command[:end]
			}
			out, err := exec.CommandContext(t.Context(), filepath.Join(repository, "bin", program),
				append(command, "--help")...).CombinedOutput()
			help := string(out)
			if err != nil || strings.Contains(help, strings.Join(command[:len(command)-1], " ")+" [command]") {
				t.Errorf("%s: expected a command, found `%s`", p.Name, match[1])
			}
			for _, word := range words {
				if word == "--" {
					break // what follows is for the program in the pod
				}
				if flag := strings.Trim(word, "[]"); strings.HasPrefix(flag, "-") && !strings.Contains(help, flag) {
					t.Errorf("%s: `%s`: expected the flag %s in the command's help, found none", p.Name, match[1], flag)
				}
			}
		}
	}
}
