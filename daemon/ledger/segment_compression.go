package ledger

import (
	"bufio"
	"errors"
	"hash"
	"io"
	"math/bits"
	"os"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// packLevel is the compression of sealed segments: klauspost's "better", about level 7 of zstd.
// With one encoder at a time, the output is deterministic.
const packLevel = zstd.SpeedBetterCompression

const (
	// packWindowBits bounds the window, and so the memory that packing takes. A segment of the
	// default size fits into the window. Shorter segments get a shorter one.
	packWindowBits    = 22
	packWindowBitsMin = 16
	// unpackWindow bounds the memory that unpacking takes. Every zstd program accepts a window of 8
	// MiB.
	unpackWindow = 8 << 20
)

// packers pools the encoders of short segments, keyed by window bits. An encoder for a segment of
// the default size is not kept: it takes 10 MiB and is needed again only hours later.
var packers [packWindowBits]sync.Pool

// pack compresses the lines of a segment into one zstd frame with a checksum.
func pack(lines []byte) ([]byte, error) {
	window := min(max(bits.Len(uint(len(lines))), packWindowBitsMin), packWindowBits)
	if window < packWindowBits {
		if encoder, ok := packers[window].Get().(*zstd.Encoder); ok {
			defer packers[window].Put(encoder)
			return encoder.EncodeAll(lines, nil), nil
		}
	}
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(packLevel), zstd.WithEncoderConcurrency(1),
		zstd.WithEncoderCRC(true), zstd.WithWindowSize(1<<window),
		zstd.WithLowerEncoderMem(true))
	if err != nil {
		return nil, err
	}
	if window < packWindowBits {
		defer packers[window].Put(encoder)
	}
	return encoder.EncodeAll(lines, nil), nil
}

// unpackError reports damage in a compressed file.
type unpackError struct{ err error }

func (e *unpackError) Error() string { return e.err.Error() }

// Unwrap returns the decoder's error.
func (e *unpackError) Unwrap() error { return e.err }

// openPacked opens a compressed segment for reading its lines. If sum is not nil, it also
// receives the file's bytes.
func openPacked(path string, sum hash.Hash) (io.ReadCloser, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	p := &packedFile{file: f}
	var in io.Reader = &readErrors{f, p}
	if sum != nil {
		in = io.TeeReader(in, sum)
	}
	p.in = bufio.NewReaderSize(in, 256<<10)
	p.decoder = unpackers.Get().(*zstd.Decoder)
	if err := p.decoder.Reset(p.in); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// unpackers pools decoders, because their windows are as large as a segment.
var unpackers = sync.Pool{New: func() any {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
		zstd.WithDecoderMaxWindow(unpackWindow))
	if err != nil {
		panic(err) // only wrong options can fail here
	}
	return decoder
}}

type packedFile struct {
	file    *os.File
	in      *bufio.Reader
	decoder *zstd.Decoder
	failed  error // an I/O error, as opposed to corruption
}

// readErrors records I/O errors, so that they are not mistaken for corruption.
type readErrors struct {
	f *os.File
	p *packedFile
}

// Read returns the file's errors, and remembers them so that they are not mistaken for damage.
func (r *readErrors) Read(b []byte) (int, error) {
	n, err := r.f.Read(b)
	if err != nil && err != io.EOF {
		r.p.failed = err
	}
	return n, err
}

// Read decompresses. It returns the file's error if the file can't be read, and an *unpackError if
// the content is damaged.
func (p *packedFile) Read(b []byte) (int, error) {
	n, err := p.decoder.Read(b)
	switch {
	case err == nil || err == io.EOF: //nolint:errorlint // only itself is the end: a wrapped one is damage
		return n, err
	case p.failed != nil:
		return n, p.failed
	}
	return n, &unpackError{err}
}

// Close releases the decoder. It fails if the file can't be closed.
func (p *packedFile) Close() error {
	_ = p.decoder.Reset(nil) // Reset without a file cannot fail
	unpackers.Put(p.decoder)
	return p.file.Close()
}
