package ledgercmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// saveStatus ends an error about a head that can't be used.
const saveStatus = "Save the head with kubectl get td NAME -o jsonpath='{.status.ledger}' >head.json, " +
	"and pass --checkpoint head.json"

// headFlags are the flags that name the heads which a ledger must contain.
type headFlags struct {
	files []string
	typed headDocument
}

func (h *headFlags) addTo(f *pflag.FlagSet) {
	f.StringArrayVar(&h.files, "checkpoint", nil,
		"`files` with heads that the ledger must contain: a TauDaemon or its status.ledger in JSON or YAML, "+
			"or a ledger's checkpoint file; - is standard input; may be repeated")
	f.Uint64Var(&h.typed.Size, "known-size", 0, "the number of records that --head and --root cover")
	f.StringVar(&h.typed.Head, "head", "", "with --known-size: the hash of the last of those records")
	f.StringVar(&h.typed.Root, "root", "", "with --known-size: the Merkle root hash of those records")
	for _, name := range []string{"known-size", "head", "root"} {
		f.Lookup(name).Hidden = true
	}
}

// split separates the arguments that a shell pattern after --checkpoint has left from the others.
// A ledger is a folder, so it is never among the files.
func (h *headFlags) split(args []string) (files, others []string) {
	for _, arg := range args {
		if info, err := os.Stat(arg); len(h.files) > 0 && err == nil && !info.IsDir() {
			files = append(files, arg)
		} else {
			others = append(others, arg)
		}
	}
	return files, others
}

// checkOutside refuses the ledger's own checkpoint, which even a forged ledger matches.
func (h *headFlags) checkOutside(dir string) error {
	own, _ := os.Stat(filepath.Join(dir, "checkpoint")) // SameFile is false for nil
	for _, file := range h.files {
		if info, err := os.Stat(file); err == nil && os.SameFile(own, info) {
			return fmt.Errorf("--checkpoint: %s is part of this ledger, so it proves nothing; "+
				"pass a head that you saved earlier", file)
		}
	}
	return nil
}

// read returns the heads that the flags name.
func (h *headFlags) read(c *cobra.Command) ([]ledger.SavedHead, error) {
	var heads []ledger.SavedHead
	for _, file := range h.files {
		found, err := readHeads(file, c.InOrStdin())
		if err != nil {
			return nil, fmt.Errorf("--checkpoint: %w", err)
		}
		heads = append(heads, found...)
	}
	given := c.Flags().Changed
	hasHash := given("head") || given("root")
	if hasHash != given("known-size") {
		return nil, errors.New("expected --known-size together with --head or --root. " + saveStatus)
	}
	if !hasHash {
		return heads, nil
	}
	typed, err := h.typed.parse()
	if err != nil {
		return nil, fmt.Errorf("--%w. %s", err, saveStatus)
	}
	typed.Name = "the head that you gave"
	return append(heads, typed), nil
}

// readHeads returns the heads in a file. There is at least one.
func readHeads(file string, stdin io.Reader) ([]ledger.SavedHead, error) {
	var text []byte
	var err error
	switch file {
	case "":
		err = errors.New("expected a value, found an empty one")
	case "-":
		file = "standard input"
		text, err = usertext.ReadAll(stdin, file, maxHeadsBytes)
	default:
		text, err = usertext.ReadFile(file, maxHeadsBytes)
	}
	if errors.Is(err, syscall.EISDIR) {
		return nil, fmt.Errorf("expected a file, found the folder %s; for all its files, write %s",
			file, suggest.Quote(filepath.Clean(file))+"/*")
	}
	if err != nil {
		return nil, err
	}
	heads, err := parseHeads(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))) // A head may come by mail.
	if err != nil {
		return nil, fmt.Errorf("%s: %w. %s", file, err, saveStatus)
	}
	for i := range heads {
		heads[i].Name = "the head in " + file
		if len(heads) > 1 {
			heads[i].Name = fmt.Sprintf("head %d in %s", i+1, file)
		}
	}
	return heads, nil
}

var errNoHead = errors.New("expected a ledger's head, found none (the agent may not be running yet)")

// parseHeads reads every document in text, because a user may append each day's head to one file.
func parseHeads(text []byte) ([]ledger.SavedHead, error) {
	if head, ok := ledger.SavedCheckpoint(text); ok {
		return []ledger.SavedHead{head}, nil
	}
	decode := yaml.NewDecoder(bytes.NewReader(text)).Decode
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		decode = json.NewDecoder(bytes.NewReader(text)).Decode
	}
	var heads []ledger.SavedHead
	for {
		var d headDocument
		switch err := decode(&d); {
		case errors.Is(err, io.EOF) && len(heads) > 0:
			return heads, nil
		case errors.Is(err, io.EOF):
			return nil, errNoHead
		case err != nil: // The decoder's error quotes the file, which may be a key.
			return nil, errors.New("expected a status in JSON or YAML or a checkpoint file, found other content")
		}
		head, err := d.parse()
		if err != nil {
			return nil, err
		}
		heads = append(heads, head)
	}
}

// headDocument is a TauDaemon's status.ledger, or a document that contains it.
type headDocument struct {
	Origin    string `json:"origin"`
	Size      uint64 `json:"size"`
	Head      string `json:"head"`
	Root      string `json:"root"`
	Key       string `json:"key"`
	Signature string `json:"signature"`

	Items  []headDocument `json:"items"`
	Status *headDocument  `json:"status"`
	Ledger *headDocument  `json:"ledger"`

	// These are in the output of taud status --json.
	Agents []headDocument `json:"agents"`
	Report *headDocument  `json:"report"`
}

func (d *headDocument) parse() (head ledger.SavedHead, err error) {
	agents := slices.Concat(d.Items, d.Agents)
	switch inner := cmp.Or(d.Status, d.Report, d.Ledger); {
	case len(agents) > 1:
		return head, fmt.Errorf("expected one agent, found a list of %d", len(agents))
	case len(agents) == 1:
		return agents[0].parse()
	case inner != nil:
		return inner.parse()
	case d.Head == "" && d.Root == "":
		return head, errNoHead
	}
	head = ledger.SavedHead{Origin: d.Origin, Size: d.Size, Key: d.Key, Signature: d.Signature}
	head.Leaf, err = optionalHash("head", d.Head)
	if err != nil {
		return head, err
	}
	head.Root, err = optionalHash("root", d.Root)
	return head, err
}

func optionalHash(name, text string) (ledger.Hash, error) {
	const columnDigits = 12
	hash, err := ledger.ParseHash(text)
	switch {
	case text == "":
		return ledger.Hash{}, nil
	case len(text) == columnDigits:
		return hash, fmt.Errorf("%s: expected all 64 digits, found only the 12 that the column HEAD shows", name)
	case err != nil || hash.IsZero():
		return hash, fmt.Errorf("%s: expected a hash of 64 lowercase hexadecimal digits, found %.70q", name, text)
	}
	return hash, nil
}

// longestMatch returns the match that covers the most records, or the zero value.
func longestMatch(matches []ledger.Match) ledger.Match {
	if len(matches) == 0 {
		return ledger.Match{}
	}
	return slices.MaxFunc(matches, func(a, b ledger.Match) int { return cmp.Compare(a.Size, b.Size) })
}

// matchSentence says how many records match which head. matches must not be empty.
func matchSentence(matches []ledger.Match) string {
	m := longestMatch(matches)
	text := fmt.Sprintf("The first %d records match %s", m.Size, m.Name)
	if len(matches) > 1 {
		text = fmt.Sprintf("All %d heads match, and the first %d records match %s", len(matches), m.Size, m.Name)
	}
	if m.Unread > 0 {
		text += fmt.Sprintf(", but %d of those records were pruned or skipped, so their content is unchecked", m.Unread)
	}
	return text + "."
}
