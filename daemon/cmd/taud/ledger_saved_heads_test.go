package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// auditScene writes ledgers and saved heads into the current folder.
type auditScene struct{ *testing.T }

func (s auditScene) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s auditScene) edit(dir string, change func(*ledger.Ledger)) {
	l, _, err := ledger.Open(dir, ledger.Options{SegmentBytes: 4000, Durability: ledger.AtSeal})
	s.check(err)
	change(l)
	s.check(l.Close())
}

// grow appends records with that text until the ledger has size records.
func (s auditScene) grow(dir string, size uint64, text string) {
	s.edit(dir, func(l *ledger.Ledger) {
		for n := l.Head().Size; n < size; n++ {
			kind := ledger.KindSnapshot
			if n == 0 {
				kind = ledger.KindBoot
			}
			_, err := l.Commit(kind, 1767225600000+int64(n), 1, fmt.Appendf(nil, `{"text":%q}`, text))
			s.check(err)
		}
	})
}

// clone copies a ledger with its signing key, as its owner can.
func (s auditScene) clone(from, to string) { s.check(os.CopyFS(to, os.DirFS(from))) }

func (s auditScene) prune(from, to string) {
	s.clone(from, to)
	s.edit(to, func(l *ledger.Ledger) {
		a, err := l.Attest(l.Head().Size, 0)
		s.check(err)
		_, err = l.Prune(s.Context(), ledger.PruneOptions{BeforeMS: math.MaxInt64, Anchor: a.Checkpoint})
		s.check(err)
	})
}

func (s auditScene) rotate(from, to string) {
	s.clone(from, to)
	_, _, err := ledger.RotateKey(to)
	s.check(err)
}

// status returns status.ledger as it was at that size.
func (s auditScene) status(dir string, size int64) (r *v1alpha1.LedgerReport) {
	s.edit(dir, func(l *ledger.Ledger) {
		a, err := l.Attest(uint64(size), 0)
		s.check(err)
		r = &v1alpha1.LedgerReport{
			Origin: a.Origin, Size: size, Head: a.Leaf.String(), Root: a.Root.String(),
			Key: a.Key, Signature: a.Signature, Rotation: a.Rotation,
		}
	})
	return r
}

// save writes the documents to one file, in the format that its name ends with.
func (s auditScene) save(file string, documents ...any) {
	var text []byte
	for _, d := range documents {
		b, err := json.Marshal(d)
		if strings.HasSuffix(file, ".yaml") {
			text = append(text, "---\n"...)
			b, err = yaml.Marshal(d)
		}
		s.check(err)
		text = append(text, b...)
	}
	s.check(os.WriteFile(file, text, 0o600))
}

// writeLedgers writes the honest ledger "copy", and what time or a forger can make of it.
func (s auditScene) writeLedgers() {
	s.grow("short", 40, "honest")
	s.clone("short", "copy")
	s.grow("copy", 116, "honest")
	s.clone("short", "forged")
	s.grow("forged", 116, "forged")
	s.grow("other", 116, "others")
	s.grow("new-key", 116, "honest")
	s.prune("copy", "pruned")
	s.prune("forged", "forged-pruned")
	s.prune("other", "other-pruned")
	s.prune("new-key", "new-key-pruned")
	s.rotate("forged", "forged-rotated")
	s.rotate("copy", "rotated")
	s.rotate("rotated", "rotated-twice")
	_, err := ledger.Backup("rotated", "rotated-backup", nil)
	s.check(err)
	_, _, err = ledger.Restore("copy", "restored", 1767225700000, nil)
	s.check(err)
	s.check(os.Mkdir("nothing", 0o700))
}

// writeHeads returns a replacer for the values of head.json.
func (s auditScene) writeHeads() *strings.Replacer {
	head := s.status("copy", 114)
	old := s.status("copy", 60)
	forged := s.status("forged", 115)
	td := v1alpha1.TauDaemon{Status: v1alpha1.TauDaemonStatus{Ledger: head}}
	edited := *head
	edited.Size++
	s.save("head.json", head)
	s.save("old.json", old)
	s.save("forged.json", forged)
	s.save("appended.json", forged, old)
	s.save("appended.yaml", forged, old)
	s.save("twice.json", s.status("rotated-twice", 116))
	s.save("restored.json", s.status("restored", 117))
	s.save("td.json", td)
	s.save("td.yaml", td)
	s.save("status.json", td.Status)
	s.save("one.yaml", v1alpha1.TauDaemonList{Items: []v1alpha1.TauDaemon{td}})
	s.save("two.json", v1alpha1.TauDaemonList{Items: []v1alpha1.TauDaemon{td, td}})
	s.save("host.json", map[string]any{"agents": []any{map[string]any{"report": v1alpha1.Report{Ledger: head}}}})
	s.save("pending.json", v1alpha1.TauDaemon{})
	s.save("edited.json", edited)
	s.save("empty.json")
	return strings.NewReplacer("HEAD", head.Head, "ROOT", head.Root, "COLUMN", head.Head[:12], "KEY", head.Key,
		"OLD", old.Head, "ZERO", strings.Repeat("0", 64), "TYPO", strings.Repeat("a", 64))
}

// auditCases has the arguments of taud ledger verify and a part of its output, by exit code.
var auditCases = map[int]map[string]string{
	exitGood: {
		"copy --checkpoint head.json":        "one\nThe first 114 records match the head in head.json.\n",
		"copy --checkpoint td.json":          "newer     2 records",
		"copy --checkpoint td.yaml":          "The first 114 records match",
		"copy --checkpoint host.json":        "The first 114 records match",
		"copy --checkpoint one.yaml":         "The first 114 records match",
		"copy --checkpoint status.json":      "The first 114 records match",
		"copy --checkpoint short/checkpoint": "The first 40 records match",
		"copy --checkpoint head.json --json": `"matches":[{"name":"the head in head.json"`,

		"copy --checkpoint head.json --checkpoint old.json": "All 2 heads match, and the first 114 records match",
		"--checkpoint old.json head.json copy":              "All 2 heads match, and the first 114 records match",
		"copy --known-size 114 --head HEAD --key KEY":       "The first 114 records match the head that you gave.\n",
		"pruned --checkpoint head.json":                     "so their content is unchecked.\n",
		"copy --checkpoint old.json --since 1s":             "but 60 of those records were pruned or skipped",
		"rotated-backup --checkpoint head.json":             "The first 114 records match",
		"rotated-twice --checkpoint head.json twice.json":   "All 2 heads match",
		"restored --checkpoint head.json restored.json":     "All 2 heads match",

		"restored --checkpoint copy/checkpoint --key restored/ledger.pub": "The first 116 records match",
		"new-key --checkpoint copy/checkpoint --key new-key/ledger.pub":   "The first 116 records match",
	},
	exitWrong: {
		"forged --checkpoint head.json":         "was rewritten after",
		"forged --checkpoint copy/checkpoint":   "was rewritten after",
		"forged --checkpoint appended.json":     "do not match head 2 in appended.json",
		"forged --checkpoint appended.yaml":     "do not match head 2 in appended.yaml",
		"forged-rotated --checkpoint head.json": "was rewritten after",
		"short --checkpoint head.json":          "If this copy is older than the head",
		"other --checkpoint head.json":          "same agent and mode",
		"other-pruned --checkpoint old.json":    "same agent and mode",
		"restored --checkpoint head.json":       "restored from a backup",
		"new-key --checkpoint head.json":        "not signed by the key of the head in head.json",
		"new-key --checkpoint copy/checkpoint":  "not signed by the key",
		"new-key-pruned --checkpoint old.json":  "not signed by the key",
		"rotated-twice --checkpoint head.json":  "If the key was rotated",
		"rotated --key KEY":                     "A rotation or a restore changes the key",

		"forged --checkpoint old.json --checkpoint forged.json": "do not match the head in old.json",
		"forged --checkpoint old.json --since 1s":               "was rewritten after",
		"forged-pruned --checkpoint old.json head.json":         "do not match the head in head.json",
		"forged --known-size 114 --head ROOT --root HEAD":       "or the ledger was rewritten",
		"short --known-size 114 --head HEAD":                    "has only 40 records",
		"copy --known-size 114 --head OLD --root TYPO":          "copied wrongly",
	},
	exitUnsaid: {
		"copy --known-size 114 --head ROOT":   "given as the head is the root of the first 114 records",
		"copy --known-size 114 --root HEAD":   "given as the root is the head of the first 114 records",
		"copy --known-size 113 --head HEAD":   "is the head of the first 114 records",
		"pruned --known-size 999 --root ROOT": "is the root of the first 114 records",
		"pruned --known-size 114 --head HEAD": "can't be checked without its root",
		"copy --known-size 114 --head COLUMN": "--head: expected all 64 digits",
		"copy --known-size 114 --head ZERO":   "--head: expected a hash",
		"copy --known-size 0 --head HEAD":     "needs a size",
		"copy --known-size 114":               "together with --head or --root",
		"copy --size 114 --head HEAD":         "expected --known-size",
		"copy --size 117":                     "the ledger has only 116",
		"copy --key KEYx":                     "incomplete or mistyped",
		"copy --checkpoint edited.json":       "does not match its own signature",
		"copy --checkpoint empty.json":        "expected a ledger's head, found none",
		"copy --checkpoint pending.json":      "expected a ledger's head, found none",
		"copy --checkpoint two.json":          "expected one agent",
		"copy --checkpoint copy/ledger.pub":   "found other content",
		"copy --checkpoint copy/checkpoint":   "so it proves nothing",
		"copy --checkpoint nothing":           "write nothing/*",
		"copy --checkpoint=":                  "expected a value",
		"copy forged --checkpoint head.json":  `unexpected argument "forged"`,
		"nothing --checkpoint head.json":      "no ledger in nothing",

		"copy --known-size 114 --head HEAD --root TYPO":   "given as the root is not in the ledger",
		"copy --checkpoint head.json --size 100":          "you asked to verify only 100",
		"forged-pruned --checkpoint old.json forged.json": "Pruning can hide a rewrite",
	},
}

func TestVerifyTellsAMatchAForgeryAndAMistakeApart(t *testing.T) {
	t.Chdir(t.TempDir())
	s := auditScene{t}
	s.writeLedgers()
	values := s.writeHeads()
	for wantCode, cases := range auditCases {
		for line, want := range cases {
			code, stdout, stderr := runCLI(t, strings.Fields("ledger verify "+values.Replace(line))...)
			if code != wantCode || !strings.Contains(stdout+stderr, want) || code != exitGood && stdout != "" {
				t.Errorf("%s: want exit code %d and %q, got %d:\n%s%s", line, wantCode, want, code, stdout, stderr)
			}
		}
	}
}
