package paper

// Config returns the venue's configuration, so that a test can change it between orders.
func (v *Venue) Config() *Config { return &v.config }
