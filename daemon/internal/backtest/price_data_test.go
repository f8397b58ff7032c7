package backtest_test

import "testing"

const candles = "ts_ms,open,high,low,close,volume\n"

func TestCandleIsKnownOnlyAtItsEnd(t *testing.T) {
	d := read(t, candles+"1000,1,3,1,2,5\n1060,2,3,2,3,0\n1180,3,4,3,4,1\n")
	if d.SpacingMS != 60 || len(d.Rows) != 3 || d.Rows[0].MS != 1060 || d.Rows[2].MS != 1240 ||
		d.Rows[0].Price != val("2") || d.Rows[0].Volume != val("5") {
		t.Fatalf("%+v", d)
	}
}

func TestShortCandleEndsWhenTheNextOpens(t *testing.T) {
	d := read(t, candles+"0,1,1,1,1,1\n60,1,1,1,1,1\n120,1,1,1,1,1\n150,1,1,1,1,1\n")
	if got := d.Rows[2].MS; got != 150 {
		t.Fatalf("want the third candle to end at 150, got %d", got)
	}
}
