package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/cli-runtime/pkg/printers"
)

// format is the value of the flag --output. The zero value prints human-readable text.
type format struct {
	name string
	// template is kubectl's own printer, for the formats that have a template.
	template printers.ResourcePrinter
}

const (
	formatJSON = "json"
	formatYAML = "yaml"
	formats    = "json, yaml, jsonpath=TEMPLATE or go-template=TEMPLATE"
)

func (f *format) String() string { return f.name }

func (*format) Type() string { return "format" }

func (f *format) Set(text string) error {
	name, template, _ := strings.Cut(text, "=")
	*f = format{name: name}
	switch {
	case text == "", text == formatJSON, text == formatYAML:
	case name == "jsonpath" && template != "":
		printer, err := printers.NewJSONPathPrinter(template)
		if err != nil {
			return err
		}
		printer.AllowMissingKeys(true) // as kubectl does
		f.template = printer
	case name == "go-template" && template != "":
		printer, err := printers.NewGoTemplatePrinter([]byte(template))
		if err != nil {
			return err
		}
		f.template = printer
	default:
		return fmt.Errorf("expected %s, found %q", formats, text)
	}
	return nil
}

// structured reports whether the output is for a program.
func (f *format) structured() bool { return f.name != "" }

// write prints a value that encodes as a JSON object. kubectl's printers of JSON and YAML are not
// used, because they refuse a value that has no kind.
func (f *format) write(out io.Writer, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	if f.name == formatJSON {
		_, err = fmt.Fprintf(out, "%s\n", text)
		return err
	}
	object := &unstructured.Unstructured{}
	if err := kjson.Unmarshal(text, &object.Object); err != nil {
		return err
	}
	if f.template != nil {
		return f.template.PrintObj(object, out)
	}
	e := yaml.NewEncoder(out)
	e.SetIndent(2)
	e.CompactSeqIndent() // as kubectl does
	return errors.Join(e.Encode(object.Object), e.Close())
}

// outputFlag adds the flags --output and --json to commands.
func (p *plugin) outputFlag(commands ...*cobra.Command) {
	for _, c := range commands {
		c.Flags().VarP(&p.output, "output", "o", "output format: "+formats)
		p.jsonFlag(c)
	}
}

// jsonFlag adds taud's flag --json to a command that has kubectl's --output.
func (p *plugin) jsonFlag(c *cobra.Command) {
	asJSON := c.Flags().Bool("json", false, "print JSON")
	c.MarkFlagsMutuallyExclusive("json", "output")
	c.PreRun = func(*cobra.Command, []string) {
		if *asJSON {
			p.output = format{name: formatJSON}
		}
	}
}
