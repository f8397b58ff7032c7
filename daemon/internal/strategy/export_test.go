package strategy

// Granted returns the paths that the program may read, for the message of a test that fails.
func (p *Program) Granted() []string { return p.readable().paths }
