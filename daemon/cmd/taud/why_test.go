package main

import (
	"strings"
	"testing"
)

func TestFindTickFindsExactlyTheTickAskedFor(t *testing.T) {
	dir := smallLedger(t) // a tick's number is its sequence number
	for tick, seq := range map[uint64]uint64{1: 1, 7: 7, 151: 151, 299: 299, 0: 299} {
		if rec, err := findTick(dir, tick); err != nil || rec.Seq != seq {
			t.Errorf("tick %d: expected record %d, found %+v, %v", tick, seq, rec, err)
		}
	}
	if rec, err := findTick(dir, 300); err == nil || !strings.Contains(err.Error(), "has, such as 299, found 300") {
		t.Errorf("expected no tick 300, found %+v, %v", rec, err)
	}
}
