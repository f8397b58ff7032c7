package ledger

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"sync/atomic"

	"golang.org/x/mod/sumdb/note"
)

// manifestHeader is the manifest's second line. A checkpoint has a number there, so neither can be
// mistaken for the other.
const manifestHeader = "ledger manifest v1"

// entry is the manifest's description of one sealed segment. All of it follows from the segment's
// records, and Verify checks that. Open relies on it for segments that it does not read. A
// pruned entry describes a run of segments that were collapsed into it, and have no files.
type entry struct {
	First    uint64  `json:"first"`              // sequence number of the first record
	Records  uint64  `json:"records"`            // number of records, at least 1
	Leaf     Hash    `json:"leaf"`               // leaf hash of the last record
	Epoch    uint64  `json:"epoch"`              // epoch of the last record
	FromMS   int64   `json:"from_ms"`            // the lowest time of a record, Unix milliseconds
	ToMS     int64   `json:"to_ms"`              // the highest time
	Boot     *uint64 `json:"boot,omitempty"`     // the newest boot record, if there is one
	Snapshot *uint64 `json:"snapshot,omitempty"` // the newest snapshot record
	Founder  *uint64 `json:"founder,omitempty"`  // the newest founding record (see Origin)
	Bytes    int64   `json:"bytes"`              // length of the lines, LFs included
	Packed   int64   `json:"packed,omitzero"`    // length of the compressed file
	SHA256   Hash    `json:"sha256,omitzero"`    // of the compressed file
	Pruned   bool    `json:"pruned,omitempty"`   // retention deleted the records
	// Tree is set exactly if Pruned is.
	Tree *prunedTree `json:"tree,omitempty"`
}

func (e *entry) next() uint64 { return e.First + e.Records }

// fileNames returns the names of the entry's files.
func (e *entry) fileNames() []string {
	if e.Pruned {
		return nil
	}
	return []string{packedName(e.First), treeName(e.First)}
}

// fileBytes returns the total length of the entry's files.
func (e *entry) fileBytes() int64 {
	if e.Pruned {
		return 0
	}
	return e.Packed + treeFileSize(e.First, e.next())
}

// entryOf returns the index of the entry that holds record seq, or len(entries) if none does.
func entryOf(entries []entry, seq uint64) int {
	return sort.Search(len(entries), func(i int) bool { return entries[i].next() > seq })
}

// note adds the next record of the segment.
func (e *entry) note(r *Record) {
	if e.Records == 0 {
		e.First = r.Seq
		e.FromMS = r.UnixMilli
		e.ToMS = r.UnixMilli
	}
	e.Records++
	e.Leaf = r.Leaf
	e.Epoch = r.Epoch
	e.FromMS = min(e.FromMS, r.UnixMilli)
	e.ToMS = max(e.ToMS, r.UnixMilli)
	e.Bytes += int64(len(r.Line)) + 1
	if r.Kind == KindTick {
		return
	}
	seq := r.Seq
	if r.Kind == KindBoot {
		e.Boot = &seq
	}
	if r.Kind == KindSnapshot {
		e.Snapshot = &seq
	}
	if r.founds() {
		e.Founder = &seq
	}
}

func (e *entry) line() []byte {
	b, err := json.Marshal(e)
	if err != nil {
		panic(err) // numbers, booleans and hexadecimal text: marshaling cannot fail
	}
	return b
}

// manifest is a manifest file whose signature was checked. It is never modified. It does not keep
// the file's text, which is twice as large as the entries and follows from them.
type manifest struct {
	sum        Hash   // SHA-256 of the file
	key        string // the verifier key that signed it
	entries    []entry
	signatures []byte // the end of the file, from the empty line on
}

// lastManifest is the manifest that this process read or wrote last. A daemon reads its own ledger
// in several places, which thus share one list of entries and do not parse it again. It is used
// only for a file with the same hash under the same key, so it cannot be stale.
var lastManifest atomic.Pointer[manifest]

// typicalLine is slightly more than the length of an entry's line in a large ledger.
const typicalLine = 320

// manifestText returns the text that is signed.
func manifestText(origin string, entries []entry) []byte {
	text := make([]byte, 0, (len(entries)+2)*typicalLine)
	text = append(text, origin+"\n"+manifestHeader+"\n"...)
	for i := range entries {
		text = append(text, entries[i].line()...)
		text = append(text, '\n')
	}
	return text
}

// file returns the content of the manifest's file, or nil for a nil manifest.
func (m *manifest) file() []byte {
	if m == nil {
		return nil
	}
	origin, _, _ := strings.Cut(m.key, "+")
	return append(manifestText(origin, m.entries), m.signatures...)
}

// writeManifest signs the entries and replaces the manifest. It appends the signature itself,
// because note.Sign would copy the text twice.
func (l *Ledger) writeManifest(entries []entry) error {
	origin := l.Origin()
	key, err := l.key.verifierKey(origin)
	if err != nil {
		return err
	}
	text := manifestText(origin, entries)
	signature, err := l.key.line(origin, text)
	if err != nil {
		return err
	}
	signatures := []byte("\n— " + origin + " " + signature + "\n")
	text = append(text, signatures...)
	if err := replace(l.disk, l.dir, manifestName, text, filePerm); err != nil {
		return err
	}
	lastManifest.Store(&manifest{sum: sha256.Sum256(text), key: key, entries: entries, signatures: signatures})
	return nil
}

// openManifest opens the manifest in dir, and returns nil if there is none. The writer replaces a
// manifest and never changes one, so the open file keeps the state of this moment.
func openManifest(dir string) (*os.File, error) {
	path := filepath.Join(dir, manifestName)
	const most = 256 << 20 // about a million segments
	if err := checkReadable(path, most); err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return file, err
}

// readManifest reads an open manifest, and checks its signature with a verifier key.
func readManifest(file *os.File, key string) (*manifest, error) {
	hash := sha256.New()
	size, err := io.Copy(hash, file)
	if err != nil {
		return nil, err
	}
	if m := lastManifest.Load(); m != nil && m.key == key && m.sum == Hash(hash.Sum(nil)) {
		return m, nil
	}
	signed := make([]byte, size)
	if _, err := file.ReadAt(signed, 0); err != nil {
		return nil, err
	}
	m, err := parseManifest(signed, key)
	if err != nil {
		return nil, err
	}
	lastManifest.Store(m)
	return m, nil
}

// currentManifest reads the manifest in dir, and returns nil if there is none.
func currentManifest(dir, key string) (*manifest, error) {
	file, err := openManifest(dir)
	if file == nil {
		return nil, err
	}
	defer file.Close()
	return readManifest(file, key)
}

// same reports whether two manifests, either of which may be nil, are the same file.
func (m *manifest) same(other *manifest) bool {
	if m == nil || other == nil {
		return m == other
	}
	return m.sum == other.sum
}

// detached is a note.Verifier that checks signatures against its text field, and ignores the text
// passed in. This keeps note.Open from copying a large manifest.
type detached struct {
	note.Verifier
	text []byte
}

func (d detached) Verify(_, signature []byte) bool { return d.Verifier.Verify(d.text, signature) }

// parseManifest reads a signed manifest. Its entries follow each other without a gap from record
// 0.
func parseManifest(signed []byte, key string) (*manifest, error) {
	verifier, err := note.NewVerifier(key)
	if err != nil {
		return nil, err
	}
	end := bytes.LastIndex(signed, []byte("\n\n")) + 1
	if end == 0 {
		return nil, &SignatureError{manifestName, "a signed note", "malformed note"}
	}
	text := signed[:end]
	signatures := bytes.Clone(signed[end:])
	if _, err := openNote(manifestName, append([]byte("\n"), signatures...), detached{verifier, text}); err != nil {
		return nil, err
	}
	sum := sha256.Sum256(signed)
	entries, err := parseManifestText(text, verifier.Name())
	if err != nil {
		return nil, err
	}
	return &manifest{sum: sum, key: key, entries: entries, signatures: signatures}, nil
}

func parseManifestText(text []byte, origin string) ([]entry, error) {
	bad := func(expected string, found []byte) error {
		return &SignatureError{manifestName, expected, quote(found)}
	}
	newline := []byte("\n")
	if first, _, _ := bytes.Cut(text, newline); string(first) != origin {
		return nil, bad("the origin "+origin, first)
	}
	lines, ok := bytes.CutPrefix(text, []byte(origin+"\n"+manifestHeader+"\n"))
	if !ok {
		return nil, bad(manifestHeader+" in the second line", text)
	}
	entries := make([]entry, 0, bytes.Count(lines, newline))
	next := uint64(0)
	for line := range bytes.Lines(lines) {
		line, ended := bytes.CutSuffix(line, newline)
		if !ended {
			return nil, bad("a newline after the last entry", line)
		}
		var e entry
		// Only the canonical encoding of an entry is accepted, because parsers could disagree about
		// any other.
		if json.Unmarshal(line, &e) != nil || !bytes.Equal(e.line(), line) {
			return nil, bad("a segment entry in canonical form", line)
		}
		follows := e.First == next && e.Records > 0 && e.Records <= maxNumber-next
		if !follows || e.Bytes < 0 || e.Packed < 0 {
			return nil, bad("the entry of the segment that begins with record "+segmentName(next)[:nameDigits], line)
		}
		if !e.treeFits() {
			return nil, bad("a tree with the hashes of its range in a pruned entry, and in no other", line)
		}
		next = e.next()
		entries = append(entries, e)
	}
	return entries, nil
}
