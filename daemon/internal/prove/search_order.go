package prove

// faultCost is the number of ordinary moves that weigh as much as one fault or crash. Most states
// lie behind several faults, and most mistakes in a spec show with at most one. A search that puts
// off faults therefore finds a mistake at the tenth tick after a small part of the graph. The cost
// is finite, because the graph without faults may be as deep as the holding limit is long.
const faultCost = 16

// frontier is the queue of Dijkstra's algorithm: it returns each state once, in the order of the
// cost of the cheapest path to it.
type frontier struct {
	costs []uint32 // costs holds the lowest known cost of each state.
	// waiting is a ring with the states of each cost. Those of the cost now are being returned, and
	// at is the index of the next one.
	waiting [faultCost + 1][]uint32
	now     uint32
	at      int
	// returned counts the states that pop has returned.
	returned int
}

// offer queues a state that is one move beyond the latest one of pop. It reports whether the state
// is new, or this path to it is the cheapest so far. A new state must have the next free ID.
func (f *frontier) offer(id uint32, faultFree bool) bool {
	cost := f.now + faultCost
	if faultFree {
		cost = f.now + 1
	}
	if int(id) == len(f.costs) {
		f.costs = append(f.costs, cost)
	} else if cost >= f.costs[id] {
		return false
	}
	f.costs[id] = cost
	list := &f.waiting[int(cost)%len(f.waiting)]
	*list = append(*list, id)
	return true
}

func (f *frontier) empty() bool { return f.returned == len(f.costs) }

// pop returns the cheapest state that it has not returned yet. The frontier must not be empty.
func (f *frontier) pop() uint32 {
	for {
		list := &f.waiting[int(f.now)%len(f.waiting)]
		if f.at == len(*list) {
			*list = nil
			f.at = 0
			f.now++
			continue
		}
		id := (*list)[f.at]
		f.at++
		// A state stays in the list of its old cost when a cheaper path is found.
		if f.costs[id] == f.now {
			f.returned++
			return id
		}
	}
}
