package dashboard

import "github.com/taudaemon/taudaemon/daemon/explain/status"

// resumeAll returns the command line of the overview's verdict. If several markets are paused, as after
// "Pause all", that is one resume for all agents of the file, and not only for the first. A halted
// market has a more urgent verdict, so this advice ends no halt. flags is as in report.Status.
func resumeAll(verdict status.HealthVerdict, agents []agentRow, flags string) string {
	paused := 0
	for i := range agents {
		if agents[i].Command == "taud resume --agent "+agents[i].Name+flags {
			paused++
		}
	}
	if verdict.Level != status.LevelHeld || verdict.Command == "" || paused < 2 {
		return verdict.Command
	}
	return "taud resume" + flags
}
