package ledger

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

// proofHeader is the first line of a C2SP tlog-proof.
const proofHeader = "c2sp.org/tlog-proof@v1"

// Proof is an inclusion proof: it shows offline, without the ledger, that a record is part of a
// ledger signed by a given key.
type Proof struct {
	Seq        uint64
	Line       []byte // the record, without LF
	Path       []Hash // RFC 6962 audit path, from the leaf's sibling upward
	Checkpoint []byte // the signed checkpoint, verbatim
}

// Prove proves one record of the ledger in dir against the checkpoint in the folder. A record that
// is newer than the checkpoint has no proof yet. Prove needs no lock and may run concurrently with
// the writer.
//
// Errors: [*PrunedError] if the record was pruned, and [*CorruptionError] for corruption. It also
// fails if no checkpoint covers the record, and on a file system error.
func Prove(dir string, seq uint64) (*Proof, error) {
	return readFolder(dir, func(f *folder) (*Proof, error) { return f.prove(seq) })
}

func (f *folder) prove(seq uint64) (*Proof, error) {
	if f.checkpoint == nil {
		return nil, errors.New("prove: no checkpoint yet; the daemon writes one with each snapshot record and " +
			"when it closes the ledger")
	}
	if seq >= f.checkpoint.Size {
		return nil, fmt.Errorf("prove: expected a sequence number below %d, "+
			"the size of the folder's checkpoint, found %d", f.checkpoint.Size, seq)
	}
	r, err := f.record(seq)
	if err != nil {
		return nil, err
	}
	h, err := f.hashesTo(f.checkpoint.Size)
	if err != nil {
		return nil, err
	}
	path, err := tlog.ProveRecord(int64(f.checkpoint.Size), int64(seq), h)
	if err != nil {
		return nil, err
	}
	p := &Proof{Seq: seq, Line: r.Line, Path: toHashes(path), Checkpoint: f.signed}
	if err := CheckInclusion(p.Path, f.checkpoint.Size, f.checkpoint.Root, seq, r.Leaf); err != nil {
		return nil, &CorruptionError{Segment: treeName(seq), Seq: seq, Problem: "stored hashes",
			Expected: "a path to the root of the checkpoint", Found: err.Error()}
	}
	return p, nil
}

// hashesTo returns a reader of the tree of the first size records. The unsealed records have no
// tree file, so it computes their hashes from their lines.
func (f *folder) hashesTo(size uint64) (*hashes, error) {
	h := f.hashes()
	if size <= f.sealedEnd() {
		return h, nil
	}
	tree, err := frontierAt(f.sealedEnd(), h)
	if err != nil {
		return nil, err
	}
	err = f.scan(f.sealedEnd(), func(r *Record) error {
		if r.Seq >= size {
			return errStop
		}
		h.tail = append(h.tail, tlog.Hash(r.Leaf))
		tree.add(node{0, tlog.Hash(r.Leaf)}, func(n node, _ uint64) { h.tail = append(h.tail, n.hash) })
		return nil
	})
	if err != nil && !errors.Is(err, errStop) {
		return nil, err
	}
	return h, nil
}

// Marshal returns the proof as a C2SP tlog-proof. Its extra data is the record's line.
func (p *Proof) Marshal() []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s\nextra %s\nindex %d\n", proofHeader, base64.StdEncoding.EncodeToString(p.Line), p.Seq)
	for _, h := range p.Path {
		b.WriteString(base64.StdEncoding.EncodeToString(h[:]) + "\n")
	}
	b.WriteByte('\n')
	b.Write(p.Checkpoint)
	return b.Bytes()
}

// ParseProof reads the output of Marshal. It checks only the form; Verify checks the proof. A
// malformed text is a [*SignatureError].
func ParseProof(text []byte) (*Proof, error) {
	bad := func(line int, expected, found string) (*Proof, error) {
		return nil, &SignatureError{fmt.Sprintf("proof, line %d", line), expected, quote([]byte(found))}
	}
	if !bytes.HasPrefix(text, []byte(proofHeader+"\n")) {
		return nil, &SignatureError{"proof, line 1", proofHeader, "another text"} // it may be a secret
	}
	head, checkpoint, found := bytes.Cut(text, []byte("\n\n"))
	if !found {
		return bad(1, "lines, an empty line and a checkpoint", string(text))
	}
	lines := strings.Split(string(head), "\n")
	if len(lines) < 3 {
		return bad(len(lines), "the lines extra and index", lines[len(lines)-1])
	}
	p := &Proof{Checkpoint: checkpoint}
	extra, ok := strings.CutPrefix(lines[1], "extra ")
	var err error
	p.Line, err = decodeBase64(extra)
	if !ok || err != nil || len(p.Line) > MaxRecord {
		return bad(2, `"extra " and a record in base64`, lines[1])
	}
	index, ok := strings.CutPrefix(lines[2], "index ")
	p.Seq, err = strconv.ParseUint(index, 10, 64)
	if !ok || err != nil || strconv.FormatUint(p.Seq, 10) != index || p.Seq > maxNumber {
		return bad(3, `"index " and a sequence number`, lines[2])
	}
	if len(lines)-3 > 64 {
		return bad(68, "at most 64 hashes", fmt.Sprint(len(lines)-3))
	}
	for i, line := range lines[3:] {
		h, err := decodeBase64(line)
		if err != nil || len(h) != len(Hash{}) {
			return bad(i+4, "32 bytes in base64", line)
		}
		p.Path = append(p.Path, Hash(h))
	}
	return p, nil
}

// decodeBase64 accepts only the canonical encoding. The decoder alone would skip line breaks.
func decodeBase64(s string) ([]byte, error) {
	b, err := base64.StdEncoding.Strict().DecodeString(s)
	if err == nil && base64.StdEncoding.EncodeToString(b) != s {
		err = errors.New("not canonical")
	}
	return b, err
}

// Verify checks the proof against a verifier key, and returns the record and the checkpoint. It
// needs nothing else. Errors: [*SignatureError] if [ParseCheckpoint] fails or the proof does not
// lead from this record to the checkpoint's root, and [*RecordError] for a line that is not a valid
// record.
func (p *Proof) Verify(key string) (*Record, Checkpoint, error) {
	c, err := ParseCheckpoint(p.Checkpoint, key)
	if err != nil {
		return nil, Checkpoint{}, err
	}
	r, bad := decodeRecord(p.Line)
	if bad != nil {
		return nil, Checkpoint{}, bad
	}
	if r.Seq != p.Seq {
		return nil, Checkpoint{}, &SignatureError{"proof", fmt.Sprintf("record %d", p.Seq), fmt.Sprintf("record %d",
			r.Seq)}
	}
	r.Leaf = leafHash(p.Line)
	if err := CheckInclusion(p.Path, c.Size, c.Root, p.Seq, r.Leaf); err != nil {
		return nil, Checkpoint{}, err
	}
	return &r, c, nil
}

// FolderKey returns the verifier key in a ledger's folder, or "" if there is none. This key is as
// trustworthy as the folder. FolderKey fails if the key's file exists but can't be read.
func FolderKey(dir string) (string, error) {
	b, err := readOptional(dir, publicName)
	return strings.TrimSuffix(string(b), "\n"), err
}
