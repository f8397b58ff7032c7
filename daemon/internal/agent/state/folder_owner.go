package state

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

// RefuseRoot returns an error if this process runs as root, and the first of these folders that exists belongs
// to another user. The files that root would write there could lock that user's daemon out of its position.
func RefuseRoot(folders ...string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	for _, folder := range folders {
		switch uid, exists := ownerOf(folder); {
		case exists && uid == 0:
			return nil
		case exists:
			return fmt.Errorf("%s belongs to the user %s, who could not use the files that root would write there; "+
				"run this command with sudo -u %[2]s", folder, userName(uid))
		}
	}
	return nil
}

// CheckUser returns the error of [RefuseRoot] for an agent's folders.
func CheckUser(c *config.Config) error {
	return RefuseRoot(c.Paths.LedgerDir, c.Paths.StateDir, c.Paths.DataRoot)
}

// closedFolder returns the error for a state folder that this user may not open, with a remedy.
func (a *Agent) closedFolder(err error) error {
	folder := a.Dir
	uid, visible := ownerOf(folder)
	for ; !visible && folder != filepath.Dir(folder); uid, visible = ownerOf(folder) {
		folder = filepath.Dir(folder)
	}
	return fmt.Errorf("%w; %s belongs to the user %s, so run taud as that user, or run: sudo chown -R %s %s",
		err, folder, userName(uid), suggest.Quote(userName(os.Geteuid())), suggest.Quote(folder))
}

func ownerOf(path string) (uid int, known bool) {
	var info unix.Stat_t
	err := unix.Stat(path, &info)
	return int(info.Uid), err == nil
}

func userName(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return strconv.Itoa(uid)
}
