package main

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

// format is the value of the flag --output. The zero value prints human-readable text.
type format string

const formatJSON format = "json"

func (f *format) String() string { return string(*f) }

func (*format) Type() string { return "format" }

func (f *format) Set(text string) error {
	if *f = format(text); *f != "" && *f != formatJSON {
		return fmt.Errorf("expected json, found %q", text)
	}
	return nil
}

// outputFlag adds the flag --output to commands.
func (p *plugin) outputFlag(commands ...*cobra.Command) {
	for _, c := range commands {
		c.Flags().VarP(&p.output, "output", "o", "output format: json")
	}
}

func writeJSON(out io.Writer, v any) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(v)
}
