package tau

import (
	"context"
	"crypto/sha256"
	"encoding/hex"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Stream describes one input or output of a spec: its name, its type and the path in its
// declaration. Bits is 0 for type sbf, else the width of the bit vector. The path is empty for the
// console.
type Stream = lang.Stream

// Slot names one value of a snapshot: the output Output, Back ticks before the next Step.
type Slot = lang.Slot

// Info describes an engine and its spec.
type Info struct {
	Engine     string // "embedded", "tau" for the real binary, or "tau+embedded" for both
	Version    string // the engine's version; for the real binary what it prints for --version
	SpecName   string // the file name of the spec
	SpecDigest string // Digest of the exact bytes of the file
	// BinaryDigest is the digest of the real binary's file, in the form of Digest. It is empty for
	// the embedded engine.
	BinaryDigest string
	Lookback     int // how many rows come before the first input line
	Inputs       []Stream
	Outputs      []Stream
	State        []Slot // what each value of a snapshot means
	// Equations describes the equation of each output.
	Equations []lang.Equation
}

// Engine runs one spec. It is not safe for concurrent use.
//
// Row 0 of a spec has no past to look back at. So the first rows read no input and hold initial
// values. An engine has passed these rows when the caller gets it: the first Step reads the first
// input line.
type Engine interface {
	// Info describes the engine and its spec. The result is constant.
	Info() Info

	// Step runs one tick. It reads one value for each input stream from in, and writes one for each
	// output stream to out. Both are in the order of the declarations. An error means that there is
	// no verdict: the arguments do not fit the spec, or the engine has failed or run out of time.
	// The state is then unchanged, and the content of out means nothing.
	Step(ctx context.Context, in, out []uint64) error

	// Snapshot returns the state that a restart needs: the past outputs that the spec looks back
	// at. They are in the order of their declarations, the oldest value first. Info().State names
	// them. The caller may change the result.
	Snapshot() []uint64

	// Restore sets the state to an earlier Snapshot. It fails if the number of values is wrong, or
	// if a value does not fit its stream. The state is then unchanged.
	Restore(state []uint64) error

	// Close releases the engine's resources. No other method may be called after it. It fails if a
	// resource, such as a process, can't be released.
	Close() error
}

// Digest identifies a spec by the exact bytes of its file: "sha256:" and 64 hexadecimal digits.
func Digest(src []byte) string {
	sum := sha256.Sum256(src)
	return "sha256:" + hex.EncodeToString(sum[:])
}
