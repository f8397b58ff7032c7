package tau

// Fallible is an Engine that can fail between two steps, as a process can die.
type Fallible interface {
	// Failure returns why the next Step would fail, if that is known already, and otherwise nil. Unlike
	// the methods of Engine, it is safe for concurrent use.
	Failure() error
}

// Failure returns why e can't be used any more. It returns nil if e works, or is not [Fallible].
func Failure(e Engine) error {
	if f, ok := e.(Fallible); ok {
		return f.Failure()
	}
	return nil
}
