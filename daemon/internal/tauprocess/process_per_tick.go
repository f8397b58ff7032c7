package tauprocess

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// File starts a process of the binary for each tick. Each tick has its own folder with ordinary
// files. File implements tau.Engine. No process stays alive between ticks, but a tick of the kernel
// spec takes about half a second.
type File struct {
	*engine
}

var _ tau.Engine = (*File)(nil)

func newFile(ctx context.Context, e *engine) (*File, error) {
	f := &File{e}
	if _, err := f.run(ctx, make([]uint64, len(e.info.Inputs)), time.Now().Add(e.StartDeadline)); err != nil {
		return nil, e.beforeFirstRow(err)
	}
	return f, nil
}

// Step implements tau.Engine. Options.StepDeadline covers the whole life of the process.
func (f *File) Step(ctx context.Context, in, out []uint64) error {
	if err := f.checkArguments(in, out); err != nil {
		return f.noVerdict(err)
	}
	row, err := f.run(ctx, in, time.Now().Add(f.StepDeadline))
	if err != nil {
		return f.noVerdict(err)
	}
	copy(out, row)
	f.advance(out)
	return nil
}

// Restore implements tau.Engine.
func (f *File) Restore(state []uint64) error {
	if err := f.checkState(state); err != nil {
		return fmt.Errorf("%s: restore: %w", f.info.SpecName, err)
	}
	copy(f.state, state)
	return nil
}

// Close implements tau.Engine. No process runs between ticks, so it never fails.
func (f *File) Close() error { return nil }

// run writes the inputs and the state to files, runs the process to its end, and reads the outputs.
func (f *File) run(ctx context.Context, in []uint64, deadline time.Time) (row []uint64, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	r, err := render(f.spec, f.info, f.state)
	if err != nil {
		return nil, err
	}
	if err := f.binary.unchanged(); err != nil {
		return nil, err
	}
	dir, err := newFolder(f.RunDir, f.folderName())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := writeInputs(dir, r, in); err != nil {
		return nil, err
	}
	death, err := f.runToEnd(ctx, r, dir, deadline)
	if err != nil {
		return nil, err
	}
	if row, err = f.readOutputs(dir, r, in); err != nil {
		return nil, fmt.Errorf("%w (%w)", err, death)
	}
	return row, nil
}

// writeInputs writes the spec and one line for each input. All files are durable before the process
// starts.
func writeInputs(dir string, r *rendering, in []uint64) error {
	folder := filepath.Join(dir, "in")
	for i, s := range r.inputs {
		if err := durable.Replace(filepath.Join(folder, s.Name), appendValue(nil, in[i])); err != nil {
			return err
		}
	}
	if err := durable.Replace(filepath.Join(dir, specFile), []byte(r.file())); err != nil {
		return err
	}
	return errors.Join(durable.SyncFolder(folder), durable.SyncFolder(dir))
}

// runToEnd waits for the process to exit, which it does at the end of its inputs. Only the outputs
// show whether the tick worked. death describes the exit, for the error if they are invalid.
func (f *File) runToEnd(ctx context.Context, r *rendering, dir string, deadline time.Time) (death, err error) {
	commands := ""
	if r.words {
		commands = r.commands()
	}
	c, err := spawn(&f.Options, r.args(), dir, commands, false, nil)
	if err != nil {
		return nil, err
	}
	timer := time.NewTimer(time.Until(deadline))
	defer timer.Stop()
	select {
	case <-c.failed:
		if err = c.err(); errors.As(err, new(*deathError)) {
			death = err
			err = nil
		}
	case <-timer.C:
		err = fmt.Errorf("the process did not exit by %s (%w%s)",
			deadline.Format("15:04:05.000"), errAlive, c.out.tail())
	case <-ctx.Done():
		err = ctx.Err()
	}
	return death, errors.Join(err, c.halt())
}

// readOutputs reads the initial rows and the row of this tick from every output. It returns the
// last one.
func (f *File) readOutputs(dir string, r *rendering, in []uint64) ([]uint64, error) {
	rows := make([][]uint64, r.k+1)
	for n := range rows {
		rows[n] = make([]uint64, len(r.outputs))
	}
	for i, o := range r.outputs {
		data, err := f.readOutput(dir, o.Name)
		if err != nil {
			return nil, fmt.Errorf("output %s: %w", o.Name, err)
		}
		lines := bytes.SplitAfter(data, []byte("\n"))
		if last := lines[len(lines)-1]; len(last) > 0 {
			return nil, fmt.Errorf("output %s: the last line is truncated", o.Name)
		}
		lines = lines[:len(lines)-1]
		if len(lines) != r.k+1 {
			return nil, fmt.Errorf("output %s: expected %d rows, %d initial ones and the tick's, found %d",
				o.Name, r.k+1, r.k, len(lines))
		}
		for n, line := range lines {
			if rows[n][i], err = parseValue(o.Stream, bytes.TrimSuffix(line, []byte("\n"))); err != nil {
				return nil, fmt.Errorf("row %d: %w", n, err)
			}
		}
	}
	for n, row := range rows[:r.k] {
		if err := f.checkInitial(n, row, f.state); err != nil {
			return nil, err
		}
	}
	return rows[r.k], r.checkMirrors(in, rows[r.k])
}

// maxOutput is the largest output file, in bytes. A row has at most 21.
const maxOutput = 1 << 20

// readOutput reads an output file, which must be a regular file inside RunDir. The binary can
// replace anything there, including dir. A symlink could make us read a credential as a verdict,
// and a named pipe would block the tick and any sell.
func (f *File) readOutput(dir, name string) ([]byte, error) {
	root, err := os.OpenRoot(f.RunDir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	file, err := root.OpenFile(filepath.Join(filepath.Base(dir), "out", name), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("expected a regular file, found mode %v", info.Mode())
	}
	data, err := io.ReadAll(io.LimitReader(file, maxOutput+1))
	if len(data) > maxOutput {
		return nil, fmt.Errorf("expected at most %d bytes, found more", maxOutput)
	}
	return data, err
}
