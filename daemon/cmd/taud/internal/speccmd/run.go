package speccmd

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// maxInputsBytes bounds the file of --inputs. It has room for a million rows of a kernel's inputs.
const maxInputsBytes = 64 << 20

func specRunCommand() *cobra.Command {
	var inputs string
	c := &cobra.Command{
		Use:   "run SPEC.tau --inputs FILE.csv",
		Short: "Run a spec in the embedded engine on the rows of a CSV file",
		Args:  cobra.ExactArgs(1),
		Long: "Run a spec in the embedded engine. The CSV file has a header that names all input streams, " +
			"then one row of decimal values per step.\n" +
			"The output is CSV too: the output streams in declaration order, with the initial rows first.",
		RunE: func(c *cobra.Command, args []string) error {
			src, err := config.ReadTauFile(args[0])
			if err != nil {
				return err
			}
			p, err := loadPortable(args[0], src)
			if err != nil {
				return cli.CheckError{Err: err}
			}
			rows, err := usertext.ReadFile(inputs, maxInputsBytes)
			if err != nil {
				return err
			}
			return runSpec(p, inputs, bytes.NewReader(rows), c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&inputs, "inputs", "", "the CSV file of the inputs")
	if err := c.MarkFlagRequired("inputs"); err != nil {
		panic(err) // the flag is defined in the line above
	}
	return c
}

// runSpec steps the program over the rows of r and writes its output rows to w. Errors show name
// for r.
func runSpec(p *lang.Program, name string, r io.Reader, w io.Writer) error {
	info := p.Info()
	m := p.NewMachine()
	rows := csv.NewReader(r)
	out := csv.NewWriter(w)
	columns, err := header(info, name, rows)
	if err != nil {
		return err
	}
	names := make([]string, len(info.Outputs))
	for i, s := range info.Outputs {
		names[i] = s.Name
	}
	out.Write(names) // flushed returns the writer's first error
	values := make([]uint64, len(info.Outputs))
	for _, row := range p.InitialRows() {
		out.Write(texts(row))
	}
	in := make([]uint64, len(info.Inputs))
	for columns != nil {
		row, err := rows.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return errors.Join(flushed(out), fmt.Errorf("%s: %w", name, err))
		}
		line, _ := rows.FieldPos(0)
		for c, at := range columns {
			if in[at], err = strconv.ParseUint(row[c], 10, 64); err != nil {
				return errors.Join(flushed(out), fmt.Errorf("%s:%d: input %s: not a decimal number", name, line,
					info.Inputs[at].Name))
			}
		}
		if err := m.Step(in, values); err != nil {
			return errors.Join(flushed(out), fmt.Errorf("%s:%d: %w", name, line, err))
		}
		out.Write(texts(values))
	}
	return flushed(out)
}

// flushed writes the complete rows out. It is called before an error too, because those rows are
// good.
func flushed(w *csv.Writer) error {
	w.Flush()
	return w.Error()
}

// header reads the first row. It returns for each column the input that the column holds. It
// returns nil if the spec has no input and the file no row.
func header(info lang.Info, name string, rows *csv.Reader) ([]int, error) {
	row, err := rows.Read()
	if errors.Is(err, io.EOF) && len(info.Inputs) == 0 {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: expected a header of the input streams' names: %w", name, err)
	}
	var columns []int
	for i, column := range row {
		at := slices.IndexFunc(info.Inputs, func(s lang.Stream) bool { return s.Name == column })
		if at < 0 || slices.Contains(columns, at) {
			return nil, fmt.Errorf("%s:1: expected each of the input streams %s once, "+
				"found an unknown or duplicate name in column %d", name, streamNames(info.Inputs), i+1)
		}
		columns = append(columns, at)
	}
	if len(columns) < len(info.Inputs) {
		return nil, fmt.Errorf("%s:1: expected the %d input streams %s, found %d",
			name, len(info.Inputs), streamNames(info.Inputs), len(columns))
	}
	return columns, nil
}

func streamNames(streams []lang.Stream) string {
	names := make([]string, len(streams))
	for i, s := range streams {
		names[i] = s.Name
	}
	return strings.Join(names, ", ")
}

func texts(row []uint64) []string {
	list := make([]string, len(row))
	for i, v := range row {
		list[i] = strconv.FormatUint(v, 10)
	}
	return list
}
