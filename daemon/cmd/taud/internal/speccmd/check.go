package speccmd

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Command returns taud spec.
func Command() *cobra.Command {
	c := &cobra.Command{Use: "spec", Short: "Check, run and prove Tau specs"}
	c.AddCommand(specCheckCommand(), specRunCommand(), specShowCommand(), specProveCommand(), specGateCommand())
	return c
}

// checkedSpec is the result of checking one file.
type checkedSpec struct {
	File string `json:"file"`
	Good bool   `json:"good"`
	// Findings explain why the spec is rejected, each with its position.
	Findings []string     `json:"findings,omitempty"`
	Lookback int          `json:"lookback"`
	Inputs   []specStream `json:"inputs,omitempty"`
	Outputs  []specStream `json:"outputs,omitempty"`
	// Examples is the number of a valid rule's examples, which all pass.
	Examples int `json:"examples,omitempty"`
	// Warning names the outputs that have no effect, or a pause that may be misplaced.
	Warning string `json:"warning,omitempty"`
	// Engines lists the engines in which taud can run it, with the protocols of the real binary.
	Engines []string `json:"engines,omitempty"`
}

// specStream is a stream as check prints it. Path is "" for the console.
type specStream struct {
	Name string `json:"name"`
	Type string `json:"type"`
	Path string `json:"path"`
}

func specCheckCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use: "check FILE...", Short: "Validate specs, and show each one's inputs, outputs and supported engines",
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, files []string) error {
			var list []checkedSpec
			invalid := 0
			for _, f := range files {
				s, err := checkSpec(f)
				if err != nil {
					return err
				}
				if !s.Good {
					invalid++
				}
				list = append(list, s)
			}
			if err := printChecked(c.OutOrStdout(), list, asJSON); err != nil {
				return err
			}
			if invalid > 0 {
				return cli.CheckError{Err: fmt.Errorf("%d of %d specs are invalid", invalid, len(files))}
			}
			return nil
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return c
}

// checkSpec reads and checks one spec. It returns an error if the file cannot be read. A rejected
// spec is a result, not an error.
func checkSpec(file string) (checkedSpec, error) {
	s := checkedSpec{File: file}
	src, err := config.ReadTauFile(file)
	if err != nil {
		return s, err
	}
	p, err := loadPortable(file, src)
	if err == nil {
		s.Warning, err = roleOf(file).CheckConfigured(file, string(src))
	}
	if err == nil && agentspec.IsRuleFile(filepath.Base(file), string(src)) {
		var r rules.Rule
		r, err = rules.CheckFile(file, string(src), agentspec.LoadZone)
		s.Warning = r.QuarantineNote()
		s.Examples = rules.CountExamples(r.Spec)
	}
	if err != nil {
		for _, f := range lang.Findings(err) {
			s.Findings = append(s.Findings, f.Error())
		}
		s.Examples = 0
		if s.Findings == nil {
			s.Findings = []string{err.Error()}
		}
		return s, nil
	}
	info := p.Info()
	s.Good = true
	s.Lookback = info.Lookback
	s.Inputs = specStreams(info.Inputs)
	s.Outputs = specStreams(info.Outputs)
	s.Engines = []string{"embedded", "tau (session, file)"}
	wide := func(s lang.Stream) bool { return s.Bits > 0 }
	if slices.ContainsFunc(info.Inputs, wide) || slices.ContainsFunc(info.Outputs, wide) {
		// The binary can hang on a spec file with bit-vectors, so they go through its REPL.
		s.Engines[1] = "tau (session and file, through its REPL: bit-vectors)"
	}
	if agentspec.IsRuleFile(filepath.Base(file), string(src)) {
		s.Engines[1] = "tau (only in taud replay --tau-bin)"
	}
	return s, nil
}

// loadPortable loads a spec, and refuses one that means something else in Tau.
func loadPortable(file string, src []byte) (*lang.Program, error) {
	p, err := lang.Load(file, src)
	if err != nil {
		return nil, err
	}
	return p, p.CheckPortable()
}

// roleOf returns the one of the nine specs that a file could be. Only a kernel can have any name.
func roleOf(file string) contract.ID {
	for id := range contract.Supporting {
		if id.File() == filepath.Base(file) {
			return id
		}
	}
	return contract.Kernel
}

func printChecked(w io.Writer, list []checkedSpec, asJSON bool) error {
	if asJSON {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(list)
	}
	for _, s := range list {
		if !s.Good {
			fmt.Fprintf(w, "%s: invalid\n", s.File)
			for _, f := range s.Findings {
				fmt.Fprintln(w, f)
			}
			continue
		}
		fmt.Fprintf(w, "%s: valid, look-back %d, engines %s\n", s.File, s.Lookback, strings.Join(s.Engines, ", "))
		if s.Examples > 0 {
			fmt.Fprintf(w, "examples: %d of %[1]d pass\n", s.Examples)
		}
		if s.Warning != "" {
			fmt.Fprintln(w, "warning:", s.Warning)
		}
		for _, side := range []struct {
			name    string
			streams []specStream
		}{{"in", s.Inputs}, {"out", s.Outputs}} {
			for _, st := range side.streams {
				path := st.Path
				if path == "" {
					path = "console"
				}
				fmt.Fprintf(w, "  %-3s %-20s %-6s %s\n", side.name, st.Name, st.Type, path)
			}
		}
	}
	if slices.ContainsFunc(list, func(s checkedSpec) bool { return s.Good }) {
		fmt.Fprintln(w, "Tau may skip inputs of a file as written. To run a spec in Tau yourself, "+
			"use the form that taud spec show FILE prints.")
	}
	return nil
}

func specStreams(streams []lang.Stream) []specStream {
	list := make([]specStream, len(streams))
	for i, s := range streams {
		list[i] = specStream{s.Name, "sbf", s.Path}
		if s.Bits > 0 {
			list[i].Type = fmt.Sprintf("bv[%d]", s.Bits)
		}
	}
	return list
}
