package replay

import (
	"crypto/sha256"
	"fmt"
	"slices"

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

// RuleFilePeriod is a run of consecutive replayed records with the same rule files in force.
type RuleFilePeriod struct {
	// First and Last are sequence numbers.
	First uint64     `json:"first"`
	Last  uint64     `json:"last"`
	Files []RuleFile `json:"files"`
}

// noteRuleFiles adds a replayed record to Result.RuleFiles. A period never spans records that were
// not replayed, because those may have had other rule files.
func (a *pass) noteRuleFiles(seq uint64) {
	inForce := a.replayer.Boot.Params.OwnerRules
	if n := len(a.result.RuleFiles); n > 0 {
		period := &a.result.RuleFiles[n-1]
		edited := seq == a.replayer.BootSeq && !slices.Equal(period.Files, RuleFiles(inForce))
		if period.Last+1 == seq && !edited {
			period.Last = seq
			return
		}
	}
	a.result.RuleFiles = append(a.result.RuleFiles, RuleFilePeriod{First: seq, Last: seq, Files: RuleFiles(inForce)})
}
