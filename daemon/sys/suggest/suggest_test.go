package suggest_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

// In these cases, ^ marks where the namespace belongs, and $ the context.
func TestKubectlAddsEachMissingFlagOnce(t *testing.T) {
	for _, c := range []string{
		"run kubectl tau resume eth --incident m3,q41^$. Then wait",
		"kubectl tau pause eth^$, or kubectl tau flatten eth -n other$ to sell",
		"kubectl tau trades^$ lists all trades",
		"kubectl tau approve eth f370f75ab1f6^$",
		"kubectl tau ledger backup eth FOLDER^$",
		"kubectl tau kill-switch Off^$ lifts it",
		"kubectl tau why eth^$ --unknown value",
		"(see kubectl describe pod eth-taud-0^$)",
		"see kubectl events --for taudaemon/eth^$\nnext",
		"kubectl exec -n other eth-taud-0$ -- /taud pause",
		"run kubectl delete node a.example$.",
		"kubectl rollout restart restarts nothing",
	} {
		got := strings.NewReplacer("^", "", "$", "").Replace(c)
		want := strings.NewReplacer("^", " -n desk", "$", " --context 'my prod'").Replace(c)
		for range 2 {
			got = suggest.Kubectl(got, "eth", suggest.Namespace("desk"),
				suggest.Flag{Name: "--context", Value: "my prod"})
			if got != want {
				t.Errorf("want %q, got %q", want, got)
			}
		}
	}
}

func TestKubectlAddsAFlagOnceWhateverTheNames(t *testing.T) {
	for _, name := range []string{"taud", "kubectl", "tau"} {
		got := "run kubectl tau recover " + name + " now"
		want := "run kubectl tau recover " + name + " -n " + name + " --context prod now"
		for range 2 {
			got = suggest.Kubectl(got, name, suggest.Namespace(name), suggest.Flag{Name: "--context", Value: "prod"})
			if got != want {
				t.Errorf("want %q, got %q", want, got)
			}
		}
	}
}

func TestTaudNeverChangesWhichAgentsACommandNames(t *testing.T) {
	flags := func([]string) []suggest.Flag { return []suggest.Flag{{Name: "--agent", Value: "eth"}} }
	for text, want := range map[string]string{
		"see taud why.":            "see taud why --agent eth.",
		"taud flatten --agent btc": "taud flatten --agent btc",
		"taud flatten --all.":      "taud flatten --all.",
		"pod eth-taud runs":        "pod eth-taud runs",
	} {
		if got := suggest.Taud(text, flags); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestQuotedWordReachesTheCommandUnchanged(t *testing.T) {
	for _, word := range []string{"data/eth", "", "my agents", "it's", `"$HOME" ~ * \`, "a\nb"} {
		got, err := exec.Command("sh", "-c", "printf '[%s]' "+suggest.Quote(word)).Output()
		if err != nil || string(got) != "["+word+"]" {
			t.Errorf("want [%s], got %s, %v", word, got, err)
		}
	}
}

func TestFlagIsNotAddedInsideAQuotedValue(t *testing.T) {
	command := "taud run --config " + suggest.Quote("Bob's own agents/a.yaml")
	got := suggest.Taud(command, func([]string) []suggest.Flag { return []suggest.Flag{{Name: "--agent", Value: "a"}} })
	if want := command + " --agent a"; got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}
