package terminal

import (
	"fmt"
	"io"
)

// Printer writes lines and keeps the first error, so that its caller need not check after each one.
// It escapes nothing: pass a [Writer] for that.
type Printer struct {
	out io.Writer
	err error
}

// NewPrinter returns a Printer that writes to out.
func NewPrinter(out io.Writer) *Printer { return &Printer{out: out} }

// Linef writes a formatted line and its newline. It does nothing after an error.
func (p *Printer) Linef(format string, args ...any) {
	if p.err == nil {
		_, p.err = fmt.Fprintf(p.out, format+"\n", args...)
	}
}

// Err returns the first error of a write.
func (p *Printer) Err() error { return p.err }
