package ledger

import (
	"path/filepath"
)

// Key returns the ledger's verifier key with the origin as its name, or "" while there is no
// record. It fails only if the signing key is malformed, which [Open] rules out.
func (l *Ledger) Key() (string, error) {
	origin := l.Origin()
	if origin == "" {
		return "", nil
	}
	return l.key.verifierKey(origin)
}

// Checkpoint writes a checkpoint of all durable records, and returns it as a signed note. It
// returns nil if there is no record. It fails if the checkpoint or the verifier key can't be
// written.
func (l *Ledger) Checkpoint() ([]byte, error) {
	if err := l.writeCheckpoint(0); err != nil {
		return nil, err
	}
	l.sign.Lock()
	defer l.sign.Unlock()
	if l.signed.Size == 0 {
		return nil, nil
	}
	return l.signed.sign(l.key)
}

// durable returns the newest head that survives a power loss, and the origin.
func (l *Ledger) durable() (head Head, origin string) {
	l.state.Lock()
	defer l.state.Unlock()
	if l.tally.tree.size == 0 {
		return Head{}, ""
	}
	if l.durability == AtSeal {
		return l.synced, Origin(l.tally.founder)
	}
	return l.tally.head(), Origin(l.tally.founder)
}

// writeCheckpoint signs the durable head and writes it to the folder, unless the existing
// checkpoint is up to date. If least is not 0, it also keeps a checkpoint that covers that many
// records.
func (l *Ledger) writeCheckpoint(least uint64) error {
	l.sign.Lock()
	defer l.sign.Unlock()
	head, origin := l.durable()
	if head.Size == 0 || head.Size <= l.signed.Size && l.signed.Origin == origin ||
		least > 0 && l.signed.Size >= least {
		return nil
	}
	c := Checkpoint{Origin: origin, Size: head.Size, Root: head.Root}
	signed, err := c.sign(l.key)
	if err != nil {
		return err
	}
	if err := l.publishKey(origin); err != nil {
		return err
	}
	if err := replace(l.disk, l.dir, checkpointName, signed, filePerm); err != nil {
		return err
	}
	l.signed = c
	return nil
}

// publishKey writes the verifier key to the folder, unless it is there.
func (l *Ledger) publishKey(origin string) error {
	public, err := l.key.verifierKey(origin)
	if err != nil {
		return err
	}
	there, err := readOptional(l.dir, publicName)
	if err != nil || string(there) == public+"\n" {
		return err
	}
	return replace(l.disk, l.dir, publicName, []byte(public+"\n"), filePerm)
}

// loadKey reads the signing key. A new ledger has none yet.
func (l *Ledger) loadKey(f *folder) error {
	text, err := readOptional(l.dir, keyName)
	if err != nil {
		return err
	}
	if text == nil {
		if f.origin() != "" {
			return missingFile(keyName, "the signing key for "+f.public+
				": copy it from the original volume, or run taud ledger restore to continue under a new origin")
		}
		return nil // makeKey generates it after all checks
	}
	l.key, err = parseSigningKey(text)
	if err != nil {
		return &CorruptionError{
			Segment:  keyName,
			Problem:  "not a signing key",
			Expected: keyForm,
			Found:    "something else",
		}
	}
	if f.origin() == "" {
		return nil
	}
	public, err := l.key.verifierKey(f.origin())
	if err == nil && public != f.public {
		err = &CorruptionError{
			Segment:  keyName,
			Problem:  "signing key mismatch",
			Expected: "the key of " + f.public + hintRotation(l.dir),
			Found:    public,
		}
	}
	if err != nil {
		return err
	}
	l.rotation, err = loadRotation(l.dir, f.origin(), public)
	return err
}

// hintRotation returns what to do if a rotation was interrupted, and "" otherwise.
func hintRotation(dir string) string {
	if !exists(filepath.Join(dir, nextKeyName)) {
		return ""
	}
	return " (a key rotation was interrupted: run taud ledger rotate-key to finish it)"
}

func (l *Ledger) makeKey() error {
	if l.key.private != nil {
		return nil
	}
	k, err := newSigningKey()
	if err != nil {
		return err
	}
	l.key = k
	return replace(l.disk, l.dir, keyName, k.text(), keyPerm)
}
