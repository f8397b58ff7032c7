package status

// addSpecs adds the user's own specs, and each rule file with its hash.
func (a *Agent) addSpecs(t *table) {
	s := a.Specs
	if s == nil {
		return
	}
	if !s.Bundled {
		t.add("specs", "your own, with the digest "+s.Digest)
	}
	switch count := s.RuleFileCount; {
	case count == nil || int(*count) != len(s.RuleFiles):
		t.add("rule files", "unknown: the daemon has not reported them")
	case *count == 0 && a.Details:
		t.add("rule files", "none")
	}
	for _, file := range s.RuleFiles {
		t.add("rule file", file.Name+" sha256:"+file.SHA256)
	}
}
