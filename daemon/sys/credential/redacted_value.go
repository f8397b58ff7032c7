package credential

// Hidden holds a credential, or a value that contains one, such as a URL. It cannot be printed:
// fmt, encoding/json and loggers show a placeholder or an address, even inside an unexported field.
// The zero Hidden holds the zero T.
type Hidden[T any] struct {
	// reveal is a closure, because reflection cannot look into one.
	reveal func() T
}

// Hide returns a Hidden that holds v.
func Hide[T any](v T) Hidden[T] { return Hidden[T]{func() T { return v }} }

// Reveal returns the value. Call it only where the value is sent, parsed or used to sign.
func (h Hidden[T]) Reveal() (v T) {
	if h.reveal == nil {
		return v
	}
	return h.reveal()
}

// String returns a placeholder.
func (Hidden[T]) String() string { return "(hidden)" }

// MarshalText returns the same placeholder.
func (h Hidden[T]) MarshalText() ([]byte, error) { return []byte(h.String()), nil }
