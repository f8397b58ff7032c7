package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Names of the files in a ledger's folder.
const (
	segmentSuffix = ".log"
	packedSuffix  = ".log.zst"
	treeSuffix    = ".tree"
	tempSuffix    = ".tmp"
	brokenSuffix  = ".broken"
	nameDigits    = 20

	lockName       = "LOCK"
	manifestName   = "manifest"
	checkpointName = "checkpoint"
	keyName        = "ledger.key"
	publicName     = "ledger.pub"
	reserveName    = "reserve"

	nextKeyName  = "ledger.key.next" // exists while RotateKey runs
	rotationName = "ledger.rotation"
	lengthName   = "backup.length" // only a backup has it
)

// spareInodes are the names of empty files that reserve inodes for use on a full disk.
var spareInodes = []string{
	"reserve.1", "reserve.2", "reserve.3", "reserve.4", "reserve.5", "reserve.6", "reserve.7",
}

// named lists the files other than segments and the lock.
var named = []string{
	manifestName, checkpointName, keyName, publicName, reserveName, nextKeyName, rotationName, lengthName,
}

// isPart reports whether a file of that name is a part of a ledger. The lock file is not.
func isPart(name string) bool {
	_, _, numbered := parseName(name)
	return numbered || slices.Contains(spareInodes, name) ||
		slices.Contains(named, strings.TrimSuffix(name, tempSuffix))
}

func segmentName(first uint64) string { return fmt.Sprintf("%020d%s", first, segmentSuffix) }
func packedName(first uint64) string  { return fmt.Sprintf("%020d%s", first, packedSuffix) }
func treeName(first uint64) string    { return fmt.Sprintf("%020d%s", first, treeSuffix) }

// segment is one segment file of a folder.
type segment struct {
	name   string
	first  uint64 // sequence number of its first record, from the name
	size   int64  // length when it was listed
	packed bool   // compressed
}

// files lists the segment files of a folder, by kind and in order.
type files struct {
	plain, packed, trees []segment
	temps                []string // left by a crash
}

// parseName splits a name into its first 20 digits and the rest.
func parseName(name string) (first uint64, suffix string, ok bool) {
	if len(name) < nameDigits {
		return 0, "", false
	}
	for _, c := range name[:nameDigits] {
		if c < '0' || c > '9' {
			return 0, "", false
		}
	}
	first, err := strconv.ParseUint(name[:nameDigits], 10, 64)
	return first, name[nameDigits:], err == nil
}

// listFiles lists the segment files in dir, without the files of sealed segments that begin before
// record from. It rejects a name that resembles a segment's but is invalid, because a copied or
// renamed segment must not be silently ignored.
func listFiles(dir string, from uint64) (files, error) {
	d, err := os.Open(dir)
	if err != nil {
		return files{}, err
	}
	defer d.Close()
	var found files
	for {
		names, err := d.Readdirnames(1024) // in batches, because an old ledger has 100,000 files
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return files{}, err
		}
		for _, name := range names {
			if err := found.add(dir, name, from); err != nil {
				return files{}, err
			}
		}
	}
	for _, list := range []*[]segment{&found.plain, &found.packed, &found.trees} {
		slices.SortFunc(*list, func(a, b segment) int { return cmp.Compare(a.first, b.first) })
	}
	slices.Sort(found.temps)
	return found, nil
}

// add adds one file of dir to its list.
func (f *files) add(dir, name string, from uint64) error {
	first, suffix, numbered := parseName(name)
	if !numbered {
		switch base, isTemp := strings.CutSuffix(name, tempSuffix); {
		case isTemp && slices.Contains(named, base):
			f.temps = append(f.temps, name)
		case strings.Contains(name, segmentSuffix), strings.Contains(name, treeSuffix):
			return misnamed(name, 0)
		}
		return nil
	}
	var list *[]segment
	switch suffix {
	case segmentSuffix:
		list = &f.plain
	case packedSuffix:
		list = &f.packed
	case treeSuffix:
		list = &f.trees
	case segmentSuffix + tempSuffix, packedSuffix + tempSuffix, treeSuffix + tempSuffix:
		f.temps = append(f.temps, name)
		return nil
	default:
		if !strings.HasSuffix(suffix, brokenSuffix) {
			return misnamed(name, first)
		}
		return nil
	}
	if suffix != segmentSuffix && first < from {
		return nil
	}
	info, err := os.Lstat(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the writer removed it since the names were read
	}
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return &CorruptionError{
			Segment:  name,
			Seq:      first,
			Problem:  "not a file",
			Expected: "a regular file",
			Found:    info.Mode().Type().String(),
		}
	}
	*list = append(*list, segment{name, first, info.Size(), suffix == packedSuffix})
	return nil
}

// findSegment returns where in a sorted list the segment that begins with record first is or
// belongs, and whether it is there.
func findSegment(list []segment, first uint64) (at int, there bool) {
	return slices.BinarySearchFunc(list, first, func(s segment, first uint64) int {
		return cmp.Compare(s.first, first)
	})
}

func misnamed(name string, first uint64) error {
	return &CorruptionError{
		Segment:  name,
		Seq:      first,
		Problem:  "unknown file that looks like a segment",
		Expected: "20 digits and " + segmentSuffix + ", " + packedSuffix + " or " + treeSuffix,
		Found:    strconv.Quote(name),
	}
}
