package ledgercmd

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// shortHash is the least number of digits that select a hash.
const shortHash = 8

func specCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "spec LEDGER NAME",
		Short: "Print the text of a spec or a rule as the ledger has recorded it",
		Long: "Print the text of a spec or a rule as the ledger has recorded it.\n" +
			"NAME is its name, or at least the first 8 digits of the hash that taud replay prints for it.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			all, err := recordedTexts(c.Context(), args[0])
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			text, err := selectText(all, args[1])
			if err != nil {
				return err
			}
			_, err = io.WriteString(terminal.Exact(c.OutOrStdout()), text)
			return err
		},
	}
}

// recordedText is one version of a spec or a rule.
type recordedText struct {
	name, hash, text string
	// first is the first record under which the agent had it.
	first uint64
}

// recordedTexts returns each version of each spec and rule in the ledger, oldest first.
func recordedTexts(ctx context.Context, dir string) (all []recordedText, _ error) {
	var last *core.Boot
	seen := map[[2]string]bool{}
	add := func(seq uint64, name, text string) {
		if key := [2]string{name, text}; text != "" && !seen[key] {
			seen[key] = true
			all = append(all, recordedText{name, fmt.Sprintf("%x", sha256.Sum256([]byte(text))), text, seq})
		}
	}
	err := records.ReadAll(ctx, dir, func(r *records.Record) error {
		boot := r.Boot()
		if boot == nil || boot == last {
			return nil
		}
		last = boot
		for _, rule := range boot.Params.OwnerRules {
			add(r.Seq, rule.Name, rule.Spec)
		}
		for _, spec := range boot.Specs {
			add(r.Seq, spec.Name, spec.Text)
		}
		return nil
	})
	return all, err
}

// selectText returns the one text that a name or the beginning of a hash selects. A hash wins over a name,
// because the ledger's owner chooses the names, and could give one rule another's hash as its name.
func selectText(all []recordedText, word string) (string, error) {
	var byHash, byName []recordedText
	var names []string
	for _, t := range all {
		if len(word) >= shortHash && strings.HasPrefix(t.hash, strings.ToLower(word)) {
			byHash = append(byHash, t)
		}
		if t.name == word || t.name == word+".tau" {
			byName = append(byName, t)
		}
		names = append(names, quoted(t.name))
	}
	found := byHash
	if len(found) == 0 {
		found = byName
	}
	if len(found) == 0 {
		slices.Sort(names)
		return "", fmt.Errorf("NAME: expected a hash or one of %s, found %q",
			strings.Join(slices.Compact(names), ", "), word)
	}
	if !slices.ContainsFunc(found, func(t recordedText) bool { return t.text != found[0].text }) {
		return found[0].text, nil
	}
	var versions strings.Builder
	for _, t := range found {
		fmt.Fprintf(&versions, "\n%s  from record %d", t.hash, t.first)
	}
	return "", fmt.Errorf("the ledger has %d versions of %s; name one by its hash:%s", len(found), word, &versions)
}
