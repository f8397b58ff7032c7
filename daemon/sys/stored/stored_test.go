package stored_test

import (
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

type cursor struct {
	Size int `json:"size"`
}

func TestMarshalStatesTheFormat(t *testing.T) {
	const want = `{"format":1,"size":7}`
	if got, err := stored.Marshal(cursor{7}); err != nil || string(got) != want {
		t.Errorf("want %s, got %s and %v", want, got, err)
	}
}

func TestUnmarshalRefusesOnlyANewerFormat(t *testing.T) {
	for _, c := range []struct {
		text string
		size int
		err  error
	}{
		{`{"size":7}`, 7, nil},
		{`{"format":1,"size":7,"added":true}`, 7, nil},
		{`{"size":7,"format":2}`, 0, stored.ErrNewer},
		{`{"format":2,"size":"another type"}`, 0, stored.ErrNewer},
	} {
		var got cursor
		if err := stored.Unmarshal([]byte(c.text), &got); !errors.Is(err, c.err) || got.Size != c.size {
			t.Errorf("%s: want %d and %v, got %d and %v", c.text, c.size, c.err, got.Size, err)
		}
	}
}
