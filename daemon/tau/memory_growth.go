package tau

// Growing is an Engine that may need more memory with each Step.
type Growing interface {
	// Growth returns how many bytes it has gained since its first steps.
	Growth() int64
}

// Growth returns e's memory growth in bytes, or 0 if e is not [Growing].
func Growth(e Engine) int64 {
	if g, ok := e.(Growing); ok {
		return g.Growth()
	}
	return 0
}
