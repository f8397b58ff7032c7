package krakentest

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// listed is an order in a list, newest first.
type listed struct {
	txid string
	body any
}

// pageSize is the number of closed orders per page.
const pageSize = 50

// list returns the open or closed orders that match the form, newest first.
func (s *Server) list(form url.Values, open bool) (all []listed) {
	id := form.Get("cl_ord_id")
	after, _ := strconv.ParseInt(form.Get("start"), 10, 64)
	until, _ := strconv.ParseInt(form.Get("end"), 10, 64)
	for _, o := range slices.Backward(s.shown()) {
		at := o.Opened.Unix()
		if form.Get("closetime") == "close" {
			at = cmp.Or(o.Closed, o.Opened).Unix()
		}
		outside := form.Has("start") && at <= after || form.Has("end") && at > until
		if outside || (o.Status == "open") != open || id != "" && o.ClientID != id {
			continue
		}
		all = append(all, listed{o.TxID, s.describe(o)})
	}
	return all
}

func object(list []listed) map[string]any {
	all := map[string]any{}
	for _, each := range list {
		all[each.txid] = each.body
	}
	return all
}

func (s *Server) openOrders(form url.Values) (any, []string) {
	open := s.list(form, true)
	if form.Get("with_cursor") != "true" {
		return map[string]any{"open": object(open)}, nil
	}
	const mostPerPage = 100
	size, err := strconv.Atoi(cmp.Or(form.Get("limit"), strconv.Itoa(pageSize)))
	if err != nil || size < 1 || size > mostPerPage {
		return nil, []string{"EGeneral:Invalid arguments:limit"}
	}
	return s.page(form, "open", open, size)
}

func (s *Server) closedOrders(form url.Values) (any, []string) {
	closed := s.list(form, false)
	from, _ := strconv.Atoi(form.Get("ofs"))
	switch withCursor := form.Get("with_cursor") == "true"; {
	case withCursor && from > 0, !withCursor && form.Has("cursor"):
		return nil, []string{"EGeneral:Invalid arguments"}
	case withCursor:
		return s.page(form, "closed", closed, pageSize)
	}
	from = min(from, len(closed))
	return map[string]any{"closed": object(closed[from:min(from+pageSize, len(closed))]), "count": len(closed)}, nil
}

// page returns the orders that follow the form's cursor. The documents don't say whether a cursor
// works with other filters than those of its first page, so here it does not.
func (s *Server) page(form url.Values, name string, all []listed, size int) (any, []string) {
	filters := []string{name, form.Get("start"), form.Get("end"), form.Get("closetime"), form.Get("cl_ord_id")}
	prefix := fmt.Sprintf("%08x/", crc32.ChecksumIEEE([]byte(strings.Join(filters, " "))))
	if form.Has("cursor") {
		last, valid := strings.CutPrefix(form.Get("cursor"), prefix)
		if !valid {
			return nil, []string{"EGeneral:Invalid arguments:cursor"}
		}
		before := s.position(last)
		all = slices.DeleteFunc(all, func(l listed) bool { return s.position(l.txid) >= before })
	}
	result := map[string]any{name: object(all[:min(size, len(all))])}
	if name == "closed" {
		result["count"] = 0
	}
	if len(all) > size {
		result["cursor"] = map[string]any{"next": prefix + all[size-1].txid}
	}
	return result, nil
}

// position returns how many orders the account had before the one with that TxID.
func (s *Server) position(txid string) int {
	return slices.IndexFunc(s.orders, func(o *Order) bool { return o.TxID == txid })
}
