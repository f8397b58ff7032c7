package tauprocess

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// binary identifies the binary's file. Size and time are compared before each start. The digest
// goes into the boot record.
type binary struct {
	options *Options
	digest  string
	seen    os.FileInfo
}

// maxBinary bounds the time that the digest takes.
const maxBinary = 1 << 30

// identify computes the digest of the binary.
func identify(o *Options) (binary, error) {
	b := binary{options: o}
	err := b.unchanged()
	return b, err
}

// unchanged looks the binary up again, and returns an error if it has changed since identify.
// Running a changed binary would make the boot record wrong.
func (b *binary) unchanged() error {
	o := b.options
	f, err := o.openBinary()
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return o.binaryError(err)
	}
	if !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
		return o.binaryError(fmt.Errorf("expected an executable file, found mode %v; "+
			"name the program itself, and run chmod +x on it", info.Mode()))
	}
	if info.Size() > maxBinary {
		return o.binaryError(fmt.Errorf("expected at most %d bytes, found %d", maxBinary, info.Size()))
	}
	if b.seen != nil && os.SameFile(info, b.seen) && info.Size() == b.seen.Size() &&
		info.ModTime().Equal(b.seen.ModTime()) {
		return nil
	}
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return o.binaryError(err)
	}
	digest := "sha256:" + hex.EncodeToString(h.Sum(nil))
	if b.seen != nil && digest != b.digest {
		return o.binaryError(fmt.Errorf("the file has changed since startup: expected %s, found %s", b.digest, digest))
	}
	b.digest = digest
	b.seen = info
	return nil
}

func (o *Options) openBinary() (*os.File, error) {
	if o.Root == "" {
		f, err := os.Open(o.Binary)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", o.BinaryField, err)
		}
		return f, nil
	}
	root, err := o.openRoot()
	if err != nil {
		return nil, err
	}
	defer root.Close()
	f, _, err := root.open(o.Binary)
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("the Tau image has no file %s; set %s to the path that the binary has there",
			o.Binary, o.BinaryField)
	}
	if err != nil {
		return nil, o.binaryError(err)
	}
	return f, nil
}

// binaryError prefixes err with the binary's path and the names of the settings that configure it.
func (o *Options) binaryError(err error) error {
	if o.Root == "" {
		return fmt.Errorf("%s: %s: %w", o.BinaryField, o.Binary, err)
	}
	return fmt.Errorf("%s: %s in %s: %w", o.BinaryField, o.Binary, o.RootField, err)
}

const (
	// versionDeadline is the minimum timeout for --version, which normally takes about 10 ms.
	// StartDeadline applies if it is longer.
	versionDeadline = 5 * time.Second
	maxVersion      = 256 // in bytes
)

// Version returns the first line that the binary prints for --version. Newer releases print more. It
// fails if that line is empty, longer than 256 bytes or has control characters. It also fails if the
// binary can't be started, or does not end within the deadline.
func Version(ctx context.Context, o Options, deadline time.Duration) (string, error) {
	path := o.Binary
	dir, err := os.MkdirTemp(o.RunDir, "tau-version-*")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }() // it holds only links
	line, err := o.commandLine(dir)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, deadline)
	defer cancel()
	var out, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, line[0], append(line[1:], "--version")...)
	cmd.Dir = dir
	cmd.Env = environment()
	cmd.Stderr = &limited{w: &stderr, left: keepOutput}
	cmd.Stdout = &limited{w: &out, left: 2 * maxVersion}
	cmd.SysProcAttr = childAttributes()
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second
	runtime.LockOSThread() // the kernel sends the death signal when the starting thread ends
	defer runtime.UnlockOSThread()
	err = o.startConfined(cmd)
	if err == nil {
		// The exit code is meaningless. An error matters only if the process could not start or was
		// killed.
		err = cmd.Wait()
	}
	version, _, _ := strings.Cut(strings.TrimSpace(out.String()), "\n")
	version = strings.TrimSpace(version)
	switch {
	case ctx.Err() != nil:
		return "", fmt.Errorf("%s --version: no output within %v: %w; check that this file is Tau, and %s",
			path, deadline, ctx.Err(), o.MoreTime())
	case wasKilled(cmd.ProcessState):
		return "", errors.New(o.killed())
	case err != nil && version == "":
		return "", o.startError(err, stderr.String())
	case version == "":
		return "", fmt.Errorf("%s --version: expected a version, found no output", path)
	case len(version) > maxVersion:
		return "", fmt.Errorf("%s --version: expected at most %d bytes, found more", path, maxVersion)
	case reportsError(version) || strings.ContainsFunc(version, func(r rune) bool { return r < ' ' || r == 0x7f }):
		return "", fmt.Errorf("%s --version: expected a version in the first line, found %s", path, diagnose(version))
	}
	return version, nil
}

// limited keeps the first bytes and drops the rest.
type limited struct {
	w    io.Writer
	left int
}

// Write discards what exceeds the limit. It fails if the wrapped writer does.
func (l *limited) Write(p []byte) (int, error) {
	keep := p[:min(len(p), l.left)]
	l.left -= len(keep)
	if _, err := l.w.Write(keep); err != nil {
		return 0, err
	}
	return len(p), nil
}
