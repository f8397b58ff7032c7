package oracle

// Watcher follows the sources that stream. It implements loop.Streams.
type Watcher struct {
	sources []Source
	changed chan struct{}
}

// Watch returns a Watcher of the sources, or nil if none streams. Call it before their first poll.
func Watch(sources []Source) *Watcher {
	w := &Watcher{changed: make(chan struct{}, 1)}
	for _, source := range sources {
		if s, ok := source.(Streamer); ok {
			s.Notify(w.notify)
			w.sources = sources
		}
	}
	if w.sources == nil {
		return nil
	}
	return w
}

func (w *Watcher) notify() {
	select {
	case w.changed <- struct{}{}:
	default: // the reader has yet to see an earlier change
	}
}

// Changed returns a channel that fires after a streamed bid has changed.
func (w *Watcher) Changed() <-chan struct{} { return w.changed }

// Latest returns a quote for each source, without a request. It has an error unless the source's
// stream is live.
func (w *Watcher) Latest(nowMS int64) []Quote {
	quotes := make([]Quote, len(w.sources))
	for i, source := range w.sources {
		live := false
		if s, ok := source.(Streamer); ok {
			quotes[i], live = s.Latest(nowMS)
		}
		if !live {
			quotes[i] = Quote{Err: "not asked: it has no live stream"}
		}
		quotes[i].Source = source.Name()
	}
	return quotes
}
