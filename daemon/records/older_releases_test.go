package records_test

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

func TestOnlyTheEdgeAndTheAuditNameALogicVersion(t *testing.T) {
	// Code may ask whether a record has today's version, but not which other one it has.
	use := regexp.MustCompile(`\w\.LogicVersion( (==|!=|<|<=|>|>=) [\w.]+|\) \{)|switch .*\.LogicVersion \{|` +
		`[\w.]+ (<|<=|>|>=) [\w.]+\.LogicVersion`)
	equality := regexp.MustCompile(`(==|!=) [\w.]+\.LogicVersion$`)
	daemon := os.DirFS("..")
	err := fs.WalkDir(daemon, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") ||
			path == "records/older_releases.go" || strings.HasPrefix(path, "internal/audit/") ||
			strings.HasPrefix(path, "test/") ||
			strings.HasPrefix(path, "cmd/taud/internal/ledgercmd/") { // It prints the audit's verdict.
			return err
		}
		text, err := fs.ReadFile(daemon, path)
		for _, found := range slices.DeleteFunc(use.FindAllString(string(text), -1), equality.MatchString) {
			t.Errorf("%s: move %q to records/older_releases.go", path, found)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// noted returns a record that follows a boot record with the given members.
func noted(t *testing.T, boot string, kind ledger.Kind, body string) *records.Record {
	t.Helper()
	var d records.Decoder
	r := &records.Record{Seq: 2, Kind: kind, Body: []byte(body)}
	for _, each := range []*records.Record{{Seq: 1, Kind: ledger.KindBoot, Body: []byte("{" + boot + "}")}, r} {
		if err := d.Note(each); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

func TestKindOfPricesIsCorrected(t *testing.T) {
	for members, want := range map[string]string{
		`"rules":19`:                               "",
		`"rules":23`:                               "simulated",
		`"rules":23,"sources":"d"`:                 "real",
		`"rules":24,"prices":"real"`:               "simulated",
		`"rules":24,"prices":"real","sources":"d"`: "real",
		`"rules":25,"prices":"real"`:               "real",
	} {
		if got := noted(t, members+`,"mode":"paper"`, ledger.KindShutdown, "{}").Boot().Prices; got != want {
			t.Errorf("%s: want %q, got %q", members, want, got)
		}
	}
}

func TestOldNamesAreConverted(t *testing.T) {
	r := noted(t, `"rules":7`, ledger.KindCommand,
		`{"flatten":false,"sell":true,"books":{"selling":true,"latch":{"serial":3},"open":{"ticket":"nonce 5"}}}`)
	command, err := records.As[core.Command](r)
	if err != nil {
		t.Fatal(err)
	}
	b, err := r.Books()
	if err != nil {
		t.Fatal(err)
	}
	const want = "flatten true 3 nonce 5"
	got := fmt.Sprintf("%s %t %d %s", command.Control, b.Latch.Flattened, b.Latch.Serial, b.Open.ResendToken)
	if got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}
