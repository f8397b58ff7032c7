package usertext_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

func TestReadFileDecodesByTheByteOrderMarkAlone(t *testing.T) {
	for name, c := range map[string]struct{ saved, want string }{
		"empty":                 {"", ""},
		"one byte":              {"5", "5"},
		"UTF-8":                 {"5 €\r\n", "5 €\r\n"},
		"UTF-8 with a mark":     {"\xef\xbb\xbf5 €", "5 €"},
		"UTF-16 LE":             {"\xff\xfe5\x00\xac\x20", "5€"},
		"UTF-16 BE":             {"\xfe\xff\x005\x20\xac", "5€"},
		"truncated UTF-16":      {"\xff\xfe5\x000", "5\ufffd"},
		"UTF-16 without a mark": {"5\x000\x00", "5\x000\x00"},
		"not text":              {"\x80\xff\x00", "\x80\xff\x00"},
	} {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(c.saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := usertext.ReadFile(path, int64(len(c.saved))); err != nil || string(got) != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}

func TestReadFileRefusesMoreThanTheLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for size, want := range map[int64]string{
		3 << 30: path + " is too large: expected at most 8 KiB, found 3 GiB;",
		8193:    path + " is too large: expected at most 8 KiB, found 8193 bytes;",
	} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}
		_, err := usertext.ReadFile(path, 8192)
		if _, ok := errors.AsType[*usertext.TooLargeError](err); !ok || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	want := "/dev/zero is too large: expected at most 8 KiB, found more;"
	if _, err := usertext.ReadFile("/dev/zero", 8192); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
