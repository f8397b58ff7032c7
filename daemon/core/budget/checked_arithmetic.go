package budget

import "github.com/taudaemon/taudaemon/daemon/fixed"

// Num is the number type with which the daemon evaluates the loss formulas. It holds a fixed-point
// value, and the first overflow that occurred in computing it.
type Num struct {
	V   fixed.Value
	Err error
}

// result wraps the value and error of an operation on a and b. An earlier overflow in either
// operand takes precedence.
func (a Num) result(b Num, v fixed.Value, err error) Num {
	switch {
	case a.Err != nil:
		return a
	case b.Err != nil:
		return b
	}
	return Num{V: v, Err: err}
}

// Add returns a + b.
func (a Num) Add(b Num) Num {
	v, err := a.V.Add(b.V)
	return a.result(b, v, err)
}

// Sub returns a - b.
func (a Num) Sub(b Num) Num {
	v, err := a.V.Sub(b.V)
	return a.result(b, v, err)
}

// MulUp returns a * b, rounded up.
func (a Num) MulUp(b Num) Num {
	v, err := a.V.Mul(b.V, fixed.Ceil)
	return a.result(b, v, err)
}

// MulDown returns a * b, rounded down.
func (a Num) MulDown(b Num) Num {
	v, err := a.V.Mul(b.V, fixed.Floor)
	return a.result(b, v, err)
}

// DivDown returns a / b, rounded down.
func (a Num) DivDown(b Num) Num {
	v, err := a.V.Div(b.V, fixed.Floor)
	return a.result(b, v, err)
}

// Min returns the lower of a and b.
func (a Num) Min(b Num) Num { return a.result(b, min(a.V, b.V), nil) }

// IfAtMost returns then if a is at most b, and neither has overflowed.
func (a Num) IfAtMost(b, then, otherwise Num) Num {
	if a.Err == nil && b.Err == nil && a.V <= b.V {
		return then
	}
	return otherwise
}

// Const returns v.
func (Num) Const(v fixed.Value) Num { return Num{V: v} }
