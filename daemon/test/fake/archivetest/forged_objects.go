package archivetest

import (
	"archive/tar"
	"bytes"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Object is an object of an archive as a forger makes it, who knows the format and has the key. The
// functions of this file panic on an error.
type Object struct {
	Name    string       `json:"name"`
	Base    bool         `json:"base"`
	Origin  string       `json:"origin"`
	Head    ledger.Head  `json:"head"`
	Files   ledger.Files `json:"files"`
	Content []byte       `json:"-"`
}

// Key returns the signing key that the Secret of [WriteSecret] gives an agent, such as
// eth/live-ETH-USD.
func Key(agent string) ed25519.PrivateKey {
	seed, err := hkdf.Key(sha256.New, []byte(ledgerKey), nil, "taudaemon ledger key "+agent, ed25519.SeedSize)
	must(err)
	return ed25519.NewKeyFromSeed(seed)
}

// LogName returns the name of the log object that begins with record n.
func LogName(n uint64) string { return fmt.Sprintf("log/%020d", n) }

// NewObject returns an object that states the head of l's first size records.
func NewObject(l *ledger.Ledger, name string, size uint64, content []byte) Object {
	head, files, err := l.Signed(size)
	must(err)
	return Object{Name: name, Origin: l.Origin(), Head: head, Files: files, Content: content}
}

// Log returns the log object with l's records from `from` to before `to`.
func Log(l *ledger.Ledger, from, to uint64) Object {
	lines, _, err := l.Lines(from, to, math.MaxInt)
	must(err)
	return NewObject(l, LogName(from), to, lines)
}

// Base returns a base of l's first size records, with an empty file for each name in extra.
func Base(l *ledger.Ledger, size uint64, extra ...string) Object {
	files, err := l.Base(size)
	for errors.Is(err, ledger.ErrBusy) { // A segment is being sealed in the background.
		time.Sleep(time.Millisecond)
		files, err = l.Base(size)
	}
	must(err)
	for _, name := range extra {
		files[name] = nil
	}
	var content bytes.Buffer
	w := tar.NewWriter(&content)
	for name, file := range files {
		must(w.WriteHeader(&tar.Header{Name: name, Size: int64(len(file))}))
		_, err := w.Write(file)
		must(err)
	}
	must(w.Close())
	o := NewObject(l, fmt.Sprintf("base/%020d", size), size, content.Bytes())
	o.Base = true
	return o
}

// At returns o under the name of the log object that begins with record n.
func (o Object) At(n uint64) Object {
	o.Name = LogName(n)
	return o
}

// Encode returns the object's bytes, signed by key.
func (o Object) Encode(key ed25519.PrivateKey) []byte {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true),
		zstd.WithEncoderLevel(zstd.SpeedFastest))
	must(err)
	frame := encoder.EncodeAll(o.Content, nil)
	text, err := json.Marshal(struct {
		Object
		Bytes  int         `json:"bytes"`
		SHA256 ledger.Hash `json:"sha256"`
	}{o, len(frame), sha256.Sum256(frame)})
	must(err)
	start := binary.LittleEndian.AppendUint32([]byte("\x50\x2a\x4d\x18"), uint32(ed25519.SignatureSize+len(text)))
	return slices.Concat(start, ed25519.Sign(key, text), text, frame)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
