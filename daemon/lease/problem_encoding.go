package lease

import (
	"encoding/json"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// problemsMember returns the problems as a further member of a JSON object, in at most
// v1alpha1.MaxProblemBytes. To fit, it drops the texts of the least important problems. All codes stay,
// because the agent's state depends on them.
func problemsMember(all []v1alpha1.Problem) (string, error) {
	all = slices.Clone(all)
	for withTexts := len(all); ; withTexts-- {
		list, err := json.Marshal(all)
		member := `,"problems":` + string(list)
		if err != nil || len(member) <= v1alpha1.MaxProblemBytes || withTexts == 0 {
			return member, err
		}
		all[withTexts-1].Message = ""
		all[withTexts-1].Detail = ""
	}
}

// sameProblem ignores the detail, which may differ in every report.
func sameProblem(a, b v1alpha1.Problem) bool {
	return a.Code == b.Code && a.NeedsFix == b.NeedsFix && a.Endangers == b.Endangers
}
