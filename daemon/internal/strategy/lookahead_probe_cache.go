package strategy

import (
	"bufio"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy/python"
)

// ProbeCache remembers, also across runs of taud, which probes for look-ahead bias have passed. So
// unchanged code on unchanged candles is probed once. A failed probe is never remembered, and a cache
// that can't be read or written only costs time.
type ProbeCache struct {
	// Dir has a file for each probe, with its warning. If it is empty, nothing is remembered.
	Dir string
	// Candles identifies the candles of the Batch, as by a digest of their file.
	Candles string
}

// UserProbeCache returns the cache in the user's cache folder. It has a folder for the month of now,
// and removes those of other months.
func UserProbeCache(now time.Time) ProbeCache {
	root, err := os.UserCacheDir()
	if err != nil {
		return ProbeCache{}
	}
	root = filepath.Join(root, "taudaemon", "probes")
	month := now.UTC().Format("2006-01")
	entries, _ := os.ReadDir(root)
	for _, entry := range entries {
		if entry.Name() != month {
			_ = os.RemoveAll(filepath.Join(root, entry.Name()))
		}
	}
	return ProbeCache{Dir: filepath.Join(root, month)}
}

// digest hashes a program with its own files, the candles, and the digest of its signals. The
// signals are a proxy for its other inputs, such as libraries and data. Reviews are not covered, so
// a review probe's name must include the review's result.
func (c ProbeCache) digest(p *Program, s *Signals, reply []byte) []byte {
	if c.Dir == "" {
		return nil
	}
	hash := sha256.New()
	out := bufio.NewWriterSize(hash, 64<<10)
	fmt.Fprintf(out, "%q %q %q %d %x\n", resolve(p.Dir), p.Command, p.Env, s.window, sha256.Sum256(python.Module))
	for _, path := range p.ownFiles() {
		if info, err := os.Stat(path); err == nil { // it is not read, because it may be a large model
			fmt.Fprintf(out, "%q %d %d\n", path, info.Size(), info.ModTime().UnixNano())
		}
	}
	for _, series := range s.series {
		fmt.Fprintf(out, "%q %d %d %d\n", series.Name, series.IntervalMS, series.History, len(series.Bars))
		writePacked(out, series.Bars)
	}
	fmt.Fprintln(out, c.Candles, s.intervalMS, len(s.candles), s.candles[0], s.candles[len(s.candles)-1])
	fmt.Fprintf(out, "%x\n", reply)
	_ = out.Flush() // a hash never fails
	return hash.Sum(nil)
}

// digest hashes the signals of a reply.
func (r *batchReply) digest() []byte {
	hash := sha256.New()
	var line []byte
	for i, text := range r.Wants {
		line = strconv.AppendInt(line[:0], int64(r.Repeat[i]), 10)
		line = append(append(line, text...), '\n')
		_, _ = hash.Write(line) // a hash never fails
	}
	return hash.Sum(nil)
}

// ownFiles returns the files named in the program's command line and environment. It adds the
// Python modules next to the command line's files, in the working folder and in PYTHONPATH.
func (p *Program) ownFiles() (paths []string) {
	folders := append([]string{"."}, p.pythonPath()...)
	names := slices.Clone(p.Command)
	for _, v := range p.Env {
		_, value, _ := strings.Cut(v, "=")
		names = append(names, value)
	}
	for i, name := range names {
		if info, err := os.Stat(p.inDir(name)); err != nil || !info.Mode().IsRegular() {
			continue
		}
		paths = append(paths, resolve(p.inDir(name)))
		if i < len(p.Command) {
			folders = append(folders, filepath.Dir(name))
		}
	}
	for _, folder := range folders {
		in := Program{Dir: p.inDir(folder)}
		for _, module := range in.modules(".") {
			paths = append(paths, filepath.Join(resolve(in.Dir), module))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// once returns the warning of the named probe of digest. It calls probe unless that has passed before.
func (c ProbeCache) once(digest []byte, name string, probe func() (string, error)) (warning string, _ error) {
	if c.Dir == "" {
		return probe()
	}
	path := filepath.Join(c.Dir, fmt.Sprintf("%x", sha256.Sum256(append([]byte(name), digest...))))
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &warning) == nil {
		return warning, nil
	}
	warning, err := probe()
	if err == nil && os.MkdirAll(c.Dir, 0o700) == nil {
		text, _ := json.Marshal(warning) // as JSON, so that a part of it is invalid
		_ = os.WriteFile(path, text, 0o600)
	}
	return warning, err
}
