package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"golang.org/x/mod/sumdb/tlog"
)

// A tile has the hashes of every eighth level of the tree, 256 at most.
const (
	tileHeight = 8
	tileWidth  = 1 << tileHeight
)

// maxBundleEntry is the largest record that a bundle can hold: its length has 16 bits.
const maxBundleEntry = math.MaxUint16

// Exported is the result of Export.
type Exported struct {
	Checkpoint Checkpoint `json:"checkpoint"`
	Files      int        `json:"files"`
	Bytes      int64      `json:"bytes"`
	From       uint64     `json:"from"` // first exported record: those before it were pruned
}

// Export writes the ledger in dir, up to its checkpoint, as C2SP tlog-tiles into the new directory
// out. Any client of such logs can read it. Export checks that the tiles lead to the checkpoint's
// root. It omits the tiles that lie wholly in a pruned range. It needs no lock and may run
// concurrently with the writer. It fails at a record of more than 65,535 bytes, which the format
// cannot hold. After a failure, out has no checkpoint.
func Export(dir, out string, progress Progress) (Exported, error) {
	created := false
	return readFolder(dir, func(f *folder) (Exported, error) {
		if f.checkpoint == nil {
			return Exported{}, errNoCheckpoint("export")
		}
		if created { // by an attempt that a Prune interrupted
			if err := os.RemoveAll(out); err != nil {
				return Exported{}, err
			}
		}
		if err := os.Mkdir(out, 0o755); err != nil {
			return Exported{}, err
		}
		created = true
		return f.export(out, &meter{progress: progress})
	})
}

func (f *folder) export(out string, progress *meter) (Exported, error) {
	progress.total = f.lines()
	x := exporter{out: out, size: f.checkpoint.Size, meter: progress}
	x.result.Checkpoint = *f.checkpoint
	for i := range f.entries {
		if f.entries[i].Pruned {
			x.result.From = f.entries[i].next()
		}
	}
	if x.result.From > 0 {
		// A bundle that begins before this record would lack records.
		x.result.From = min((x.result.From+tileWidth-1)/tileWidth*tileWidth, x.size)
	}
	h, err := f.hashesTo(x.size)
	if err != nil {
		return Exported{}, err
	}
	root, err := h.root(x.size)
	if err != nil {
		return Exported{}, err
	}
	m := f.checkpoint.mark("signed checkpoint in the folder")
	if err := m.compare(Hash{}, root); err != nil {
		return Exported{}, err
	}
	if err := x.tiles(h); err != nil {
		return Exported{}, err
	}
	if err := x.entries(f, h); err != nil {
		return Exported{}, err
	}
	// The checkpoint is written last, so a directory that has one is a complete export.
	if err := x.write("checkpoint", f.signed); err != nil {
		return Exported{}, err
	}
	return x.result, x.write("ledger.pub", []byte(f.public+"\n"))
}

type exporter struct {
	out    string
	size   uint64
	result Exported
	meter  *meter // progress over the ledger's lines
}

// tiles writes the hashes of every level, 256 to a tile.
func (x *exporter) tiles(h *hashes) error {
	for level := 0; x.size>>(8*level) > 0; level++ {
		count := x.size >> (8 * level)
		for n := uint64(0); n*tileWidth < count; n++ {
			records := uint64(tileWidth) << (8 * level) // under a full tile
			if h.collapsedAll(n*records, (n+1)*records) {
				continue
			}
			width := min(count-n*tileWidth, tileWidth)
			indexes := make([]int64, width)
			for i := range indexes {
				indexes[i] = tlog.StoredHashIndex(8*level, int64(n*tileWidth)+int64(i))
			}
			got, err := h.ReadHashes(indexes)
			if err != nil {
				return err
			}
			if err := x.write(tilePath(fmt.Sprint(level), n, width), hashBytes(got)); err != nil {
				return err
			}
		}
	}
	return nil
}

// entries writes the records, 256 to a bundle, each with its length before it.
func (x *exporter) entries(f *folder, h *hashes) error {
	var bundle []byte
	var leaves []Hash
	var indexes []int64
	n := x.result.From / tileWidth
	put := func(width uint64) error {
		stored, err := h.ReadHashes(indexes)
		if err != nil {
			return err
		}
		for i, leaf := range leaves {
			if Hash(stored[i]) != leaf {
				seq := n*tileWidth + uint64(i)
				return &CorruptionError{
					Segment:  treeName(seq),
					Seq:      seq,
					Problem:  "stored hash of level 0",
					Expected: leaf.String(),
					Found:    Hash(stored[i]).String(),
				}
			}
		}
		err = x.write(tilePath("entries", n, width), bundle)
		x.meter.add(int64(len(bundle)) - int64(width)) // the bundle has two bytes of length in place of a line's LF
		n++
		bundle = bundle[:0]
		leaves = leaves[:0]
		indexes = indexes[:0]
		return err
	}
	err := f.scan(x.result.From, func(r *Record) error {
		if r.Seq >= x.size {
			return errStop
		}
		if len(r.Line) > maxBundleEntry {
			return fmt.Errorf("record %d (%s) cannot be exported: tlog-tiles allows at most %d bytes, found %d; "+
				"hand out a backup or proofs of single records instead", r.Seq, r.Kind, maxBundleEntry, len(r.Line))
		}
		leaves = append(leaves, r.Leaf)
		indexes = append(indexes, tlog.StoredHashIndex(0, int64(r.Seq)))
		bundle = binary.BigEndian.AppendUint16(bundle, uint16(len(r.Line)))
		bundle = append(bundle, r.Line...)
		if (r.Seq+1)%tileWidth == 0 {
			return put(tileWidth)
		}
		return nil
	})
	if err != nil && !errors.Is(err, errStop) {
		return err
	}
	if width := x.size % tileWidth; width > 0 && x.size > x.result.From {
		return put(width)
	}
	return nil
}

func (x *exporter) write(name string, content []byte) error {
	path := filepath.Join(x.out, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fs.FileMode(0o644))
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	x.result.Files++
	x.result.Bytes += int64(len(content))
	return errors.Join(err, f.Close())
}

// tilePath returns a tile's path as C2SP tlog-tiles defines it, with slashes.
func tilePath(level string, n, width uint64) string {
	path := fmt.Sprintf("%03d", n%1000)
	for n >= 1000 {
		n /= 1000
		path = fmt.Sprintf("x%03d/%s", n%1000, path)
	}
	if width < tileWidth {
		path += fmt.Sprintf(".p/%d", width)
	}
	return "tile/" + level + "/" + path
}
