package archive

import (
	"archive/tar"
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/mod/sumdb/note"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// The folders of an archive.
const (
	logFolder  = "log/"
	baseFolder = "base/"
)

func objectName(folder string, n uint64) string { return fmt.Sprintf("%s%0*d", folder, digits, n) }

// parseName is the inverse of objectName.
func parseName(folder, name string) (uint64, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(name, folder), 10, 64)
	if err != nil || objectName(folder, n) != name {
		return 0, broken("expected only numbered objects in %s, found another: delete it", folder)
	}
	return n, nil
}

// header describes an object, and the ledger up to the object's end.
type header struct {
	Name string `json:"name"`
	// Bytes and SHA256 are the length and the hash of the content's frame.
	Bytes  int64       `json:"bytes"`
	SHA256 ledger.Hash `json:"sha256"`
	// Base is true if the content is a tar file, and false if it is lines.
	Base   bool         `json:"base,omitempty"`
	Origin string       `json:"origin"`
	Head   ledger.Head  `json:"head"`
	Files  ledger.Files `json:"files"`
	// Lease is the UID of the writer's Lease, if it has one.
	Lease string `json:"lease,omitempty"`
}

const (
	// skippableMagic begins a skippable frame (RFC 8878, 3.1.2). Its length follows.
	skippableMagic = 0x184D2A50
	signatureAt    = 8
	headerAt       = signatureAt + ed25519.SignatureSize
	// largestHeader bounds the first frame, in bytes.
	largestHeader = 64 << 10
)

// encode returns an object with the header h, whose Bytes and SHA256 it fills in.
func encode(key ed25519.PrivateKey, h header, content []byte) ([]byte, error) {
	if len(content) > largestObject/2 {
		return nil, fmt.Errorf("%s: expected at most %d MiB, found %d",
			h.Name, largestObject/2>>20, len(content)>>20)
	}
	// An encoder is not kept, because an idle daemon would hold its memory for one object a minute.
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true),
		zstd.WithWindowSize(1<<20), zstd.WithEncoderLevel(zstd.SpeedFastest))
	if err != nil {
		return nil, err
	}
	frame := encoder.EncodeAll(content, nil)
	h.Bytes = int64(len(frame))
	h.SHA256 = sha256.Sum256(frame)
	text, err := stored.Marshal(h)
	if err != nil {
		return nil, err
	}
	out := binary.LittleEndian.AppendUint32(nil, skippableMagic)
	out = binary.LittleEndian.AppendUint32(out, uint32(ed25519.SignatureSize+len(text)))
	return slices.Concat(out, ed25519.Sign(key, text), text, frame), nil
}

// object is a checked object. Its content is still compressed.
type object struct {
	header
	frame []byte
	// signer is the verifier key, with the origin as its name, that signs the header and the head.
	signer string
}

// decode checks that r was written under that name, by the holder of key unless that is nil. It reads
// only as much content as the header states, so a stranger's object can't exhaust the daemon's memory.
func decode(key ed25519.PrivateKey, name string, r io.Reader) (*object, error) {
	malformed := broken("%s: expected an object of an archive, found other bytes", name)
	b, err := io.ReadAll(io.LimitReader(r, largestHeader))
	if err != nil {
		return nil, explain("reading "+name, err)
	}
	if len(b) < headerAt || binary.LittleEndian.Uint32(b) != skippableMagic {
		return nil, malformed
	}
	end := signatureAt + int64(binary.LittleEndian.Uint32(b[4:]))
	if end < headerAt || end > int64(len(b)) {
		return nil, malformed
	}
	text := b[headerAt:end]
	if key != nil && !ed25519.Verify(key.Public().(ed25519.PublicKey), text, b[signatureAt:headerAt]) {
		return nil, broken("%s: %w", name, errAnotherKey)
	}
	o := &object{}
	switch err := stored.Unmarshal(text, &o.header); {
	case errors.Is(err, stored.ErrNewer):
		return nil, &RefusedError{fmt.Errorf("%s: %w", name, err)}
	case err != nil:
		return nil, malformed
	case o.Name != name:
		return nil, broken("%s: expected the object of that name, found %.32q", name, o.Name)
	}
	if err := o.checkHeader(text, b[signatureAt:headerAt]); err != nil {
		return nil, err
	}
	content := io.MultiReader(bytes.NewReader(b[end:]), r)
	o.frame, err = io.ReadAll(io.LimitReader(content, min(o.Bytes, o.largest())+1)) // 1 shows appended bytes
	if err != nil {
		return nil, explain("reading "+name, err)
	}
	if o.SHA256 != sha256.Sum256(o.frame) {
		return nil, broken("%s: expected the content that was signed, found other bytes", name)
	}
	return o, nil
}

// checkHeader checks what the header shows alone, and sets o.signer. text is the header's JSON.
func (o *object) checkHeader(text, signature []byte) (err error) {
	if !o.hasItsPlace() {
		return broken("%s: expected records in %s and each base under its size in %s, found a misplaced object",
			o.Name, logFolder, baseFolder)
	}
	o.signer, err = o.Files.Signer(o.Head)
	if err != nil {
		return broken("%s: %w", o.Name, err)
	}
	verifier, err := note.NewVerifier(o.signer)
	if err != nil || verifier.Name() != o.Origin || !verifier.Verify(text, signature) {
		return broken("%s: expected the signature of the ledger's key, found another", o.Name)
	}
	return nil
}

// hasItsPlace reports whether a writer would store such an object under its name. A base amid the
// log objects would replace the records before it.
func (h *header) hasItsPlace() bool {
	if h.Base {
		return h.Name == objectName(baseFolder, h.Head.Size) || h.Name == objectName(logFolder, 0)
	}
	_, err := parseName(logFolder, h.Name)
	return err == nil
}

// largest returns the bound of the object's content, packed or not, in bytes.
func (h *header) largest() int64 {
	if h.Base {
		return largestObject
	}
	return largestLog
}

// unpack returns the object's content.
func (o *object) unpack() ([]byte, error) {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(uint64(o.largest())))
	if err != nil {
		return nil, err
	}
	defer decoder.Close()
	content, err := decoder.DecodeAll(o.frame, nil)
	if err != nil {
		return nil, broken("%w", err)
	}
	return content, nil
}

func toTar(files ledger.Files) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o640, Size: int64(len(files[name]))}); err != nil {
			return nil, err
		}
		if _, err := w.Write(files[name]); err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return out.Bytes(), err
}

func untar(content []byte) (ledger.Files, error) {
	files := ledger.Files{}
	left := int64(len(content)) // A sparse file may claim to be larger than the tar file.
	for r := tar.NewReader(bytes.NewReader(content)); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		if left -= h.Size; left < 0 {
			return nil, tar.ErrHeader
		}
		files[h.Name], err = io.ReadAll(r)
		if err != nil {
			return nil, err
		}
	}
}
