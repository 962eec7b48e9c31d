package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// habit answers commands or flags of Helm, kapp, kubectl and terraform.
type habit struct {
	// theirs are separated by spaces. Every flag has two dashes.
	theirs string
	// ours are separated by commas. The row applies where one of them exists, and suggests the first such one.
	ours string
	// advice replaces the suggestion, unless it is empty.
	advice string
}

// habits is searched from the top.
var habits = []habit{
	// Commands.
	{"deploy install upgrade sync", "apply,install,sync", ""},
	{"inspect get describe show output", "status,show", ""},
	{"ls list", "list,state list", ""},
	{"delete uninstall rm", "destroy,uninstall,forget", ""},
	{"template render", "build,render", ""},
	{"lint validate", "check", ""},
	{"drift refresh", "state drift", ""},
	{"log", "logs", ""},
	{"revisions releases app-change", "history", ""},
	{"undo revert restore", "rollback", ""},
	{"import adopt", "state adopt,adopt", ""},
	{"mv rename", "state rename,rename", ""},
	{"force-unlock unlock", "state unlock", ""},
	{"lock", "state lock", ""},
	{"deploy-config", "config defaults", ""},
	{"rollout wait", "status", `use "status --watch" to wait, "history" to list revisions, and "rollback" to return to one`},
	{"workspace env", "apply", "declare environments in the tazuna.yaml, and select one with -e"},
	{"app-group", "apply", `list the manifests in a tazuna.yaml, and use "apply"`},
	{"test", "apply", `there is no equivalent. "apply" runs spec.tests of the tazuna.yaml, and no test of a chart`},
	{"create", "apply", `use "init" to start a tazuna.yaml, or "apply" to create objects`},
	{"repo registry search pull push dependency dep verify", "apply", "there is no equivalent: use helm for charts and repositories. --chart reads its repositories and logins"},
	{"taint untaint fmt graph console label edit patch scale", "apply", `there is no equivalent: change the files, and use "apply"`},

	// Flags that select.
	{"--a --app --release --release-name --name-template", "--manifest", ""},
	{"--env --workspace", "--environment", ""},
	{"--file --chdir", "--filename", ""},
	{"--into-ns --app-namespace", "--namespace", ""},
	{"--kube-context --kubeconfig-context", "--context", ""},
	{"--kube-apiserver", "--server", ""},
	{"--kube-token", "--token", ""},
	{"--kube-as-user", "--as", ""},
	{"--kube-as-group", "--as-group", ""},
	{"--kube-ca-file", "--certificate-authority", ""},
	{"--target --filter-name --show-only", "--name", ""},
	{"--filter-kind", "--kind", ""},
	{"--filter-labels", "--selector", ""},
	{"--revision", "--to", ""},
	{"--A --all-namespaces --all", "--manifest", `there is no equivalent here: "status -A" lists the manifests of all namespaces`},

	// Flags that build.
	{"--version", "--chart-version", ""},
	{"--devel", "--chart-version", `use --chart-version ">=0.0.0-0"`},
	{"--var-file", "--var", "use vars of an environment, --var NAME=VALUE, or --values for a chart"},
	{"--reuse-values --reset-then-reuse-values", "--values", "there is no equivalent: values aren't stored, so repeat --values and --set"},
	{"--reset-values", "--values", "remove it, because every run starts from the chart's values"},
	{"--include-crds", "--chart", "remove it, because crds/ is included unless you use --skip-crds"},
	{"--post-renderer", "--chart", "use the block kustomize of the manifest in a tazuna.yaml"},
	{"--dependency-update", "--chart", `there is no equivalent: run "helm dependency update" first`},
	{"--generate-name --g", "--manifest", "there is no equivalent: name the manifest"},
	{"--set --values", "--settings", "put the settings in a file, and use --settings FILE"},
	{"--bundle", "--instance,--tag", "name the directory of the package as an argument"},

	// Flags that write.
	{"--auto-approve --input --non-interactive", "--yes", ""},
	{"--i --install", "--chart", "remove it, because apply installs a missing release"},
	{"--server-side", "--manifest", "remove it, because every apply is server-side"},
	{"--wait --wait-for-jobs", "--yes", "remove it, because the command waits by default"},
	{"--apply-timeout --wait-resource-timeout", "--timeout", ""},
	{"--diff-run", "--dry-run", ""},
	{"--force", "--force-conflicts", ""},
	{"--force-replace --replace", "--recreate", ""},
	{"--take-ownership --dangerous-override-ownership-of-existing-resources", "--adopt", ""},
	{"--dangerous-allow-empty-list-of-resources", "--allow-empty", ""},
	{"--rollback-on-failure --cleanup-on-fail", "--atomic", ""},
	{"--description", "--message", ""},
	{"--app-changes-max-to-keep", "--history-max", ""},
	{"--parallelism --apply-concurrency", "--concurrency", ""},
	{"--out", "--save", ""},
	{"--out --save", "--manifest", `use "plan --save FILE" to save a plan`},
	{"--destroy", "--manifest", `use the command "destroy", or "destroy --dry-run"`},
	{"--no-hooks", "--include-hooks", "remove it, because build only prints hooks with --include-hooks"},
	{"--no-hooks", "--manifest", "there is no equivalent here: apply always runs the hooks of a chart, and rollback never does"},
	{"--keep-history", "--manifest", "there is no equivalent: destroy removes the history with the record"},
	{"--cascade", "--manifest", `there is no equivalent: "state forget" leaves objects in the cluster`},
	{"--ignore-not-found", "--manifest", "remove it, because destroy succeeds if the record is missing"},
	{"--lock", "--manifest", "there is no equivalent: every run that writes takes the lock"},

	// Flags that print.
	{"--c --diff-changes", "--view", ""},
	{"--diff-context", "--context-lines", ""},
	{"--json", "--output", ""},
	{"--no-color", "--color", "use --color never"},
	{"--debug", "--v", "use -v 6 to log requests"},
	{"--max", "--revision", "there is no equivalent: the newest revision is printed first"},
	{"--detailed-exitcode --diff-exit-status", "--manifest", "remove it, because diff always exits with 1 for differences and with 2 for an error"},
}

// answerHabit returns the end of the error for an unknown command or flag, or "".
func answerHabit(cmd *cobra.Command, word string) string {
	for _, h := range habits {
		if !slices.Contains(strings.Fields(h.theirs), word) {
			continue
		}
		ours := strings.Split(h.ours, ",")
		i := slices.IndexFunc(ours, func(name string) bool { return hasCommandOrFlag(cmd, name) })
		switch {
		case i < 0:
		case h.advice != "":
			return "; " + h.advice
		default:
			return fmt.Sprintf("%s %q?", wording.Suggestion, ours[i])
		}
	}
	return ""
}

func hasCommandOrFlag(cmd *cobra.Command, name string) bool {
	if flag, isFlag := strings.CutPrefix(name, "--"); isFlag {
		return cmd.Flag(flag) != nil
	}
	_, rest, err := cmd.Find(strings.Fields(name))
	return err == nil && len(rest) == 0
}
