package ledger

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// lengthFile returns the file that states how many records a copy of the listed files has.
func (f *folder) lengthFile() (smallFile, error) {
	c := chain{next: f.sealedEnd()}
	if len(f.tail) > 0 {
		last := f.tail[len(f.tail)-1]
		in, err := openSegment(f.dir, last)
		if err != nil {
			return smallFile{}, err
		}
		defer in.Close()
		c = chain{next: last.first, free: true}
		listed := bufio.NewReaderSize(io.LimitReader(in, last.size), readBuffer) // The writer may have added more.
		if _, _, err := readSegment(listed, last.name, &c, func(*Record) error { return nil }); err != nil {
			return smallFile{}, err
		}
	}
	return smallFile{lengthName, fmt.Appendf(nil, "%d\n", c.next)}, nil
}

// checkLength returns a [*CorruptionError] if the folder is a backup that states more records than were found.
func (f *folder) checkLength(found uint64) error {
	text, err := readOptional(f.dir, lengthName)
	if err != nil || text == nil {
		return err
	}
	digits, ended := strings.CutSuffix(string(text), "\n")
	stated, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || !ended {
		return &CorruptionError{Segment: lengthName, Problem: "content lost",
			Expected: "the number of the backup's records", Found: quote(text)}
	}
	if found < stated {
		return &CorruptionError{Segment: lengthName, Seq: found, Problem: "backup is cut off",
			Expected: fmt.Sprintf("%d records (copy or unpack the backup again)", stated), Found: fmt.Sprint(found)}
	}
	return nil
}
