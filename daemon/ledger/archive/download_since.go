package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// FetchSince is [Archive.Fetch] for a reader of the records from the Unix time ms on. It begins at the newest
// base (restore point) before that time, because an archive gains an object every minute. Older records are
// left out, as if retention had deleted them.
func (a *Archive) FetchSince(ctx context.Context, dir string, ms int64, progress Progress) (Fetched, error) {
	bases, err := a.store.list(ctx, baseFolder, "")
	if err != nil {
		return Fetched{}, err
	}
	for _, name := range slices.Backward(bases) {
		size, err := parseName(baseFolder, name)
		if err != nil {
			return Fetched{}, err
		}
		firstMS, err := a.timeOfRecord(ctx, size)
		switch {
		case errors.Is(err, fs.ErrNotExist): // No record follows the base yet.
		case err != nil:
			return Fetched{}, err
		case firstMS < ms:
			chain, err := a.chainFrom(ctx, size)
			if err != nil {
				return Fetched{}, err
			}
			return a.newDownload(dir, progress).build(ctx, chain, ledger.Head{})
		}
	}
	return a.Fetch(ctx, dir, progress)
}

// timeOfRecord returns the Unix time in milliseconds of the record with which a log object begins.
func (a *Archive) timeOfRecord(ctx context.Context, seq uint64) (int64, error) {
	o, err := a.read(ctx, objectName(logFolder, seq))
	if err != nil {
		return 0, err
	}
	content, err := o.unpack()
	if err != nil {
		return 0, err
	}
	line, _, _ := bytes.Cut(content, []byte("\n"))
	var header struct {
		MS int64 `json:"ms"`
	}
	if err := json.Unmarshal(line, &header); err != nil {
		return 0, broken("%s: expected a record: %w", o.Name, err)
	}
	return header.MS, nil
}
