package status

import (
	"cmp"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// BlockNotice words a block that has begun, for the terminal, notifications and Events. text is whole
// sentences, and remedy is a clause or empty. resume is the command line that resumes the agent.
func BlockNotice(b v1alpha1.Block, losses *LossText, resume string) (text, remedy string) {
	text = cmp.Or(losses.NotBuying(reason.Code(b.Code)), explain.Sentences("not buying, because "+b.Cause()))
	return text, strings.ReplaceAll(b.Remedy, explain.Resume, "the command "+resume)
}
