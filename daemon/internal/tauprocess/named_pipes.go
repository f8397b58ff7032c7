package tauprocess

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// pipe is a named pipe for one stream of the binary. We open it for reading and writing. So opening
// never blocks, and reads never see EOF. Only a deadline or the death of the process ends a wait.
type pipe struct {
	stream lang.Stream
	file   *os.File
	fd     int32 // for polling, because os.File.Fd would make the file block
	buf    []byte
	r, w   int // buf[r:w] was read and not used yet
}

const pipeBuffer = 512 // in bytes; a line has at most 21

func openPipe(path string, s lang.Stream) (*pipe, error) {
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		return nil, &os.PathError{Op: "mkfifo", Path: path, Err: err}
	}
	f, err := os.OpenFile(path, os.O_RDWR|syscall.O_NONBLOCK|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	p := &pipe{stream: s, file: f, buf: make([]byte, pipeBuffer)}
	raw, err := f.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) { p.fd = int32(fd) })
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return p, nil
}

// line returns the next line without its end. It waits until the deadline. The next call overwrites
// the result.
func (p *pipe) line() ([]byte, error) {
	for {
		if line, ok := p.take(); ok {
			return line, nil
		}
		p.w = copy(p.buf, p.rest())
		p.r = 0
		if p.w == len(p.buf) {
			return nil, fmt.Errorf("output %s: expected a line of at most 20 digits, found more than %d bytes",
				p.stream.Name, len(p.buf))
		}
		n, err := p.file.Read(p.buf[p.w:])
		if err != nil {
			if p.w > 0 {
				return nil, fmt.Errorf("output %s: expected a whole line, found only %d bytes: %w",
					p.stream.Name, p.w, err)
			}
			return nil, fmt.Errorf("output %s: expected a line, found none: %w", p.stream.Name, err)
		}
		p.w += n
	}
}

// lastLine returns the next line of a process that has ended. Everything that the process wrote is
// in the pipe already. So lastLine does not wait, and works after the deadline too.
func (p *pipe) lastLine() (line []byte, ok bool) {
	if n, err := unix.Read(int(p.fd), p.buf[p.w:]); err == nil {
		p.w += n
	}
	return p.take()
}

// take returns the next line if it is complete.
func (p *pipe) take() (line []byte, ok bool) {
	i := bytes.IndexByte(p.rest(), '\n')
	if i < 0 {
		return nil, false
	}
	line = p.buf[p.r : p.r+i]
	p.r += i + 1
	return line, true
}

// rest returns what was read of an incomplete line.
func (p *pipe) rest() []byte { return p.buf[p.r:p.w] }

// link is a running process with its pipes.
type link struct {
	*child
	ins, outs []*pipe
	polls     []unix.PollFd // one for each of outs
	scratch   []byte

	deadlines sync.Mutex
	dead      bool
}

// closePipes aborts every read and write.
func (l *link) closePipes() {
	for _, p := range append(append([]*pipe(nil), l.ins...), l.outs...) {
		p.file.Close() //nolint:errcheck // nothing was buffered
	}
}

// connect makes the pipes of a rendered spec in dir.
func connect(dir string, r *rendering) (*link, error) {
	l := &link{}
	open := func(sub string, s lang.Stream) (*pipe, error) { return openPipe(filepath.Join(dir, sub, s.Name), s) }
	for _, s := range r.inputs {
		p, err := open("in", s)
		if err != nil {
			l.closePipes()
			return nil, err
		}
		l.ins = append(l.ins, p)
	}
	for _, o := range r.outputs {
		p, err := open("out", o.Stream)
		if err != nil {
			l.closePipes()
			return nil, err
		}
		l.outs = append(l.outs, p)
		l.polls = append(l.polls, unix.PollFd{Fd: p.fd, Events: unix.POLLIN})
	}
	return l, nil
}

// interrupt aborts all current and future reads and writes.
func (l *link) interrupt() {
	l.deadlines.Lock()
	defer l.deadlines.Unlock()
	l.dead = true
	l.set(time.Unix(1, 0))
}

// arm sets the deadline of all further reads and writes.
func (l *link) arm(deadline time.Time) {
	l.deadlines.Lock()
	defer l.deadlines.Unlock()
	if !l.dead {
		l.set(deadline)
	}
}

func (l *link) set(deadline time.Time) {
	for _, p := range l.ins {
		_ = p.file.SetDeadline(deadline) // it fails only on a closed file, and then every read fails too
	}
	for _, p := range l.outs {
		_ = p.file.SetDeadline(deadline)
	}
}

// quiet returns an error if an output has unsolicited data. The next tick would read that data as
// its own.
func (l *link) quiet() error {
	for _, p := range l.outs {
		if len(p.rest()) > 0 {
			return fmt.Errorf("output %s: expected one line a tick, found more", p.stream.Name)
		}
	}
	n, err := unix.Poll(l.polls, 0)
	for errors.Is(err, unix.EINTR) {
		n, err = unix.Poll(l.polls, 0)
	}
	if err != nil {
		return fmt.Errorf("poll outputs: %w", err)
	}
	if n == 0 {
		return nil
	}
	for i, p := range l.outs {
		if l.polls[i].Revents != 0 {
			return fmt.Errorf("output %s: found an extra or late line before this tick's inputs", p.stream.Name)
		}
	}
	return fmt.Errorf("poll outputs: expected one of %d to be ready, found none", len(l.outs))
}

// row reads one line from every output. If the process wrote the whole row and then died, the row
// counts. It must not matter whether the death or the last line is noticed first.
func (l *link) row(into []uint64) error {
	var death *deathError
	for i, p := range l.outs {
		line, err := p.line()
		if errors.Is(err, os.ErrDeadlineExceeded) && errors.As(l.err(), &death) {
			if last, ok := p.lastLine(); ok {
				line = last
				err = nil
			}
		}
		if err != nil {
			return err
		}
		if into[i], err = parseValue(p.stream, line); err != nil {
			return err
		}
	}
	return nil
}

// tick writes one line to every input and reads one line from every output.
func (l *link) tick(in, row []uint64) error {
	if err := l.quiet(); err != nil {
		return err
	}
	for i, p := range l.ins {
		l.scratch = appendValue(l.scratch[:0], in[i])
		if _, err := p.file.Write(l.scratch); err != nil {
			return fmt.Errorf("input %s: writing a line: %w", p.stream.Name, err)
		}
	}
	if err := l.row(row); err != nil {
		return err
	}
	for _, p := range l.outs {
		if len(p.rest()) > 0 {
			return fmt.Errorf("output %s: expected one line, found more", p.stream.Name)
		}
	}
	return nil
}
