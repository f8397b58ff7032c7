// Package fixed is the daemon's fixed-point arithmetic: signed 64-bit counts of 1e-9 units.
//
// Every price, quantity, fee and balance between an oracle's response and a ledger record is a
// [Value]. Floating point can't hold most decimal amounts, and its results may differ between
// processors, which would break replay. The package guarantees four things.
//
// Text is read and printed exactly. No floating point is involved, and Parse(v.String()) == v for
// every v.
//
// Products and quotients have a 128-bit intermediate. So only a result that does not fit is an
// error, never an intermediate value.
//
// The caller chooses the rounding mode: [Floor], [Ceil], [TowardZero] or [AwayFromZero].
//
// A result outside the range is [ErrOverflow], never a wrapped number.
//
// The range is -9223372036.854775808 to 9223372036.854775807. There is no arbitrary precision, and
// a Value has no unit or currency.
//
// Begin reading at [Value] and [MulDiv].
package fixed
