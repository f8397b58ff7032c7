package replay

import (
	"crypto/sha256"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// RuleFile identifies a rule file.
type RuleFile struct {
	Name string `json:"name"`
	// SHA256 is what sha256sum prints for the file, because a rule keeps its file's exact bytes.
	SHA256 string `json:"sha256"`
}

// RuleFiles identifies those of the rules that come from a file. The result is never nil.
func RuleFiles(all []rules.Rule) []RuleFile {
	files := []RuleFile{}
	for i := range all {
		if r := &all[i]; rules.IsFile(r.Name) {
			files = append(files, RuleFile{Name: r.Name, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(r.Spec)))})
		}
	}
	return files
}
