package ledger

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// RotateKey gives the ledger in dir a new signing key and returns both verifier keys. Use it if the
// old key may be compromised. The old key signs for the new one and is then deleted. No daemon may
// have the ledger open.
//
// Checkpoint and manifest are first signed by both keys, so they are valid under the published key
// at every moment. If RotateKey was interrupted, call it again to finish. Only the last rotation is
// kept, so a verifier that pinned a key must see every rotation.
//
// Errors: [*LockedError] if the ledger is open. [*CorruptionError] if the checkpoint or the signing
// key is missing, or if the folder is damaged. It also fails on a file system error.
func RotateKey(dir string) (before, after string, err error) { return rotateKey(dir, osDisk{}) }

func rotateKey(dir string, d disk) (before, after string, err error) {
	return rotateKeyTo(dir, d, newSigningKey)
}

func rotateKeyTo(dir string, d disk, newKey func() (signingKey, error)) (before, after string, err error) {
	lock, err := lockFolder(dir)
	if err != nil {
		return "", "", err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	f, err := openFolder(dir)
	if err != nil {
		return "", "", err
	}
	if f.checkpoint == nil {
		return "", "", missingFile(checkpointName, "a ledger with a checkpoint")
	}
	origin := f.checkpoint.Origin
	ended, err := endRotation(dir, d, f)
	if ended != "" || err != nil {
		return ended, f.public, err
	}
	l := &Ledger{dir: dir, disk: d}
	if err := l.loadKey(f); err != nil {
		return "", "", err
	}
	next, err := newKey()
	if err != nil {
		return "", "", err
	}
	if after, err = next.verifierKey(origin); err != nil {
		return "", "", err
	}
	rotation, err := note.Sign(&note.Note{Text: rotationText(origin, after)}, l.key.signer(origin))
	if err != nil {
		return "", "", err
	}
	both := func(text string) ([]byte, error) {
		return note.Sign(&note.Note{Text: text}, l.key.signer(origin), next.signer(origin))
	}
	checkpoint, err := both(f.checkpoint.text())
	if err != nil {
		return "", "", err
	}
	steps := []replacement{
		{nextKeyName, next.text(), keyPerm},
		{rotationName, rotation, filePerm},
		{checkpointName, checkpoint, filePerm},
	}
	if f.manifest != nil {
		manifest, err := both(string(manifestText(origin, f.entries)))
		if err != nil {
			return "", "", err
		}
		steps = append(steps, replacement{manifestName, manifest, filePerm})
	}
	steps = append(steps, replacement{publicName, []byte(after + "\n"), filePerm})
	for _, s := range steps {
		if err := replace(d, dir, s.name, s.content, s.perm); err != nil {
			return "", "", fmt.Errorf("key rotation, %s: %w", s.name, err)
		}
	}
	return f.public, after, takeNextKey(dir, d)
}

type replacement struct {
	name    string
	content []byte
	perm    os.FileMode
}

// endRotation finishes a rotation that was interrupted after the new key was published. before is
// the old key, or "" if there was no such rotation.
func endRotation(dir string, d disk, f *folder) (before string, err error) {
	text, err := readOptional(dir, nextKeyName)
	if err != nil || text == nil {
		return "", err
	}
	next, err := parseSigningKey(text)
	if err != nil {
		return "", err
	}
	public, err := next.verifierKey(f.checkpoint.Origin)
	if err != nil || public != f.public {
		return "", err // the new key was not published yet, so the rotation starts over
	}
	old, err := readOptional(dir, keyName)
	if err != nil {
		return "", err
	}
	k, err := parseSigningKey(old)
	if err != nil {
		return "", err
	}
	if before, err = k.verifierKey(f.checkpoint.Origin); err != nil {
		return "", err
	}
	return before, takeNextKey(dir, d)
}

// takeNextKey completes a key rotation by replacing the old signing key with the new one. The
// ledger can then be opened again.
func takeNextKey(dir string, d disk) error {
	return errors.Join(d.rename(filepath.Join(dir, nextKeyName), filepath.Join(dir, keyName)), d.syncDir(dir))
}

// rotationText returns the text by which the old key signs for the new one.
func rotationText(origin, key string) string {
	return origin + "\nledger key rotation v1\n" + key + "\n"
}

// loadRotation returns the old key's signature for the published key. It returns "" if there is
// none, or one for another key.
func loadRotation(dir, origin, public string) (string, error) {
	signed, err := readOptional(dir, rotationName)
	if err != nil {
		return "", err
	}
	line, ours := strings.CutPrefix(string(signed), rotationText(origin, public)+"\n— "+origin+" ")
	if !ours {
		return "", nil
	}
	return strings.TrimSuffix(line, "\n"), nil
}
