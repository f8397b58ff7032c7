package config

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// TauFilesDigest returns a digest of the names and the texts of the .tau files that are directly in dir, or
// "" if dir is "". A file that can't be read counts as empty.
func TauFilesDigest(dir string) string {
	if dir == "" {
		return ""
	}
	folder := os.DirFS(dir)
	names, _ := fs.Glob(folder, "[^.]*.tau") // The pattern is valid.
	digest := sha256.New()
	for _, name := range names {
		var text []byte
		if info, err := fs.Stat(folder, name); err == nil && info.Mode().IsRegular() {
			text, _ = ReadTauFile(filepath.Join(dir, name))
		}
		fmt.Fprintf(digest, "%q %q\n", name, text)
	}
	return hex.EncodeToString(digest.Sum(nil))
}
