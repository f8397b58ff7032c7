package ledger

import (
	"errors"
	"fmt"
	"io"

	"golang.org/x/sys/unix"
)

// backupMargin is the space that a backup leaves free on the ledger's own disk. It is the default of
// SpaceOptions.Warn, so a backup neither blocks the agent's buys nor makes the ledger use its reserve.
const backupMargin = warnSegments * DefaultSegmentBytes

// sparingDisk calls fill with a put that writes to the directory out. If out is on the ledger's disk, it
// checks the free space before each file, because other programs may use that disk meanwhile.
func (f *folder) sparingDisk(out string, put putFile, fill func(putFile) error) error {
	shared, err := shareDisk(f.dir, out)
	if err != nil {
		return err
	}
	if !shared {
		return fill(put)
	}
	left := f.files()
	return fill(func(name string, size int64, content io.Reader) error {
		if err := checkRoom(out, max(left, size)); err != nil {
			return err
		}
		left -= size
		return put(name, size, content)
	})
}

// shareDisk reports whether two directories draw on the same free space. The subvolumes of a btrfs do, although
// each is a device of its own.
func shareDisk(a, b string) (bool, error) {
	var dirA, dirB unix.Stat_t
	var diskA, diskB unix.Statfs_t
	err := errors.Join(unix.Stat(a, &dirA), unix.Stat(b, &dirB), unix.Statfs(a, &diskA), unix.Statfs(b, &diskB))
	if err != nil {
		return false, fmt.Errorf("comparing the disks of %s and %s: %w", a, b, err)
	}
	return dirA.Dev == dirB.Dev || diskA.Type == diskB.Type && diskA.Blocks == diskB.Blocks, nil
}

// checkRoom returns an error unless the ledger's disk can spare that many bytes in dir, and one more file.
func checkRoom(dir string, bytes int64) error {
	var disk unix.Statfs_t
	if err := unix.Statfs(dir, &disk); err != nil {
		return fmt.Errorf("reading the free space in %s: %w", dir, err)
	}
	const advice = "Choose a folder on another disk"
	if free := disk.Bavail * uint64(disk.Bsize); free < uint64(bytes+smallFiles+backupMargin) {
		return fmt.Errorf("%s is on the ledger's own disk, which has %d MiB free. The backup needs %d MiB, and "+
			"must leave %d MiB for the agent. %s", dir, free>>20, (bytes+smallFiles)>>20+1, backupMargin>>20, advice)
	}
	if inodesBelow(&disk, warnInodes+1) {
		return fmt.Errorf("%s is on the ledger's own disk, which has room for only %d more files. %s",
			dir, disk.Ffree, advice)
	}
	return nil
}
