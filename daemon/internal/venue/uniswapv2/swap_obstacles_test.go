package uniswapv2

import (
	"errors"
	"testing"
)

func TestOnlyASimulatedSaleEndsARevert(t *testing.T) {
	for result, want := range map[error]string{errors.New("status 503"): "it reverts", nil: ""} {
		v := Venue{saleRevert: "it reverts"}
		v.noteSale(100_000, result)
		if v.saleRevert != want {
			t.Errorf("after the result %v: want the revert %q, got %q", result, want, v.saleRevert)
		}
	}
}
