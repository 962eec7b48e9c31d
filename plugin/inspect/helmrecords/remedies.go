package helmrecords

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// SuggestRemedies returns Helm's commands for a release. A rollback to the current revision applies it again.
func (s *Source) SuggestRemedies(rec *state.Record) facts.Remedies {
	remedies := facts.Remedies{ForAdded: "kubectl edit", ForMissing: "run helm upgrade --install again, with the chart and its values"}
	built := s.returned[rec.Address()]
	if built.release != nil && built.release.Controller != "" { // a command of Helm could start a second copy
		remedies.ForMissing = "let " + built.release.Controller + " apply the release again"
		if rec.LastRun.Result != state.ResultDone {
			remedies.ForRun = "Repair the release through its owner, " + built.release.Controller
		}
		return remedies
	}
	good := built.lastGood
	flags := append(shell.Command{"-n", rec.Qualifier}, toHelmFlags(s.Host.ClusterFlags(host.Defaults{}))...)
	if good == 0 {
		remedies.ForRun = "No revision has succeeded. Helm's report: " + append(shell.NewCommand("helm status", rec.Manifest), flags...).String()
		return remedies
	}
	rollback := append(shell.NewCommand("helm rollback", rec.Manifest, strconv.Itoa(good)), flags...)
	remedies.ForMissing = fmt.Sprintf("apply revision %d again: %s", good, rollback)
	switch rec.LastRun.Result {
	case state.ResultRunning:
		remedies.ForRun = "If Helm no longer runs: " + rollback.String()
	case state.ResultFailed:
		remedies.ForRun = "To roll back: " + rollback.String()
	}
	return remedies
}

// toHelmFlags renames the flags that select a cluster. A flag that Helm lacks stays, so that the command fails
// instead of reaching another cluster.
func toHelmFlags(flags shell.Command) (renamed shell.Command) {
	names := map[string]string{
		"--context":                  "--kube-context",
		"--server":                   "--kube-apiserver",
		"--token":                    "--kube-token",
		"--as":                       "--kube-as-user",
		"--as-group":                 "--kube-as-group",
		"--certificate-authority":    "--kube-ca-file",
		"--tls-server-name":          "--kube-tls-server-name",
		"--insecure-skip-tls-verify": "--kube-insecure-skip-tls-verify",
	}
	for _, word := range flags {
		renamed = append(renamed, cmp.Or(names[word], word))
	}
	return renamed
}
