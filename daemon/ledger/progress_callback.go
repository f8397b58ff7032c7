package ledger

// Progress is called during a long task with the bytes done so far and the total. It must return
// quickly. It may be nil.
type Progress func(done, total int64)

// meter counts the work of several steps towards one total.
type meter struct {
	progress    Progress
	done, total int64
}

func (m *meter) add(n int64) {
	m.done += n
	if m.progress != nil {
		m.progress(m.done, max(m.total, m.done))
	}
}

// step returns the Progress of one step, which counts from 0.
func (m *meter) step() Progress {
	before := m.done
	return func(done, _ int64) { m.add(before + done - m.done) }
}

// lines returns the number of bytes of lines in the folder, without pruned records. This is how
// much a verification reads.
func (f *folder) lines() (n int64) {
	for i := range f.entries {
		if !f.entries[i].Pruned {
			n += f.entries[i].Bytes
		}
	}
	for _, s := range f.tail {
		n += s.size
	}
	return n
}

// files returns the number of bytes that a copy of the folder takes.
func (f *folder) files() (n int64) {
	for i := range f.entries {
		n += f.entries[i].fileBytes()
	}
	for _, s := range f.tail {
		n += s.size
	}
	return n
}
