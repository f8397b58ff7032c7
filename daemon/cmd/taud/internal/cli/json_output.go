package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
)

// This file holds the rule for --json. On a host, a command that names its agents by their file prints
// one document with a list of them, whether there is one or many, and also for those that failed.

// JSONLines is the annotation of a command whose --json is a stream of records.
const JSONLines = "json-lines"

// ListsAgents reports whether a command must print its JSON as one document that lists its agents.
func ListsAgents(c *cobra.Command) bool {
	asJSON, _ := c.Flags().GetBool("json") // Not every command has the flag.
	return asJSON && c.Annotations[JSONLines] == "" && !state.InPod()
}

// AgentList is the JSON output of a command that lists its agents without summing their results.
type AgentList struct {
	Agents []map[string]json.RawMessage `json:"agents"`
}

// Add appends an object with the agent's identity, the members of the JSON object result, which may
// be empty, and the failure, which may be nil.
func (l *AgentList) Add(of *state.Agent, result []byte, failure error) error {
	head := map[string]string{"name": of.Name, "mode": of.Mode, "market": string(of.Market)}
	if failure != nil {
		head["error"] = failure.Error()
	}
	entry := map[string]json.RawMessage{}
	for name, value := range head {
		entry[name], _ = json.Marshal(value) // A string always encodes.
	}
	l.Agents = append(l.Agents, entry)
	if len(result) == 0 {
		return nil
	}
	return json.Unmarshal(result, &entry)
}

// Print writes the document, unless the command has found no agent.
func (l *AgentList) Print(out io.Writer) error {
	if len(l.Agents) == 0 {
		return nil
	}
	return json.NewEncoder(out).Encode(l)
}

// listLedgers calls run, which prints one JSON object, with the ledger of each agent that the command
// names. It prints the list of those objects.
func (a *AgentFlags) listLedgers(c *cobra.Command, run func(*cobra.Command, []string) error) error {
	out := c.OutOrStdout()
	defer c.SetOut(out)
	var list AgentList
	named, failures := a.LocateAll()
	for _, each := range named {
		var result bytes.Buffer
		c.SetOut(&result)
		err := CheckLedger(each)
		if err == nil {
			err = run(c, []string{each.LedgerDir})
		}
		failures = errors.Join(failures, err, list.Add(each, result.Bytes(), err))
	}
	return errors.Join(failures, list.Print(out))
}

// JSONFlag adds --json to a command.
func JSONFlag(c *cobra.Command, into *bool) { c.Flags().BoolVar(into, "json", false, "print JSON") }
