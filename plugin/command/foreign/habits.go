package foreign

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// habit answers commands or flags of Helm, kapp, kubectl, terraform and the original tazuna.
type habit struct {
	// theirs are separated by spaces. Every flag has two dashes, and a slash joins two words of a command.
	theirs string
	// ours are separated by commas. The row applies where one of them exists, and suggests the first such one.
	ours string
	// advice replaces the suggestion, unless it is empty. A translated line gets the flags of one that matches advisedFlags.
	advice string
}

// habits is searched from the top.
var habits = []habit{
	// Commands.
	{"get/values", "history", `there is no equivalent: values aren't stored, so your files have them. "history NAME --revision N" names the flags of a run`},
	{"get/manifest", "state show", ""},
	{"get/hooks", "build", `use "build --include-hooks"`},
	{"dependency dep", "apply", "leave this step out, because every build fetches the dependencies that charts/ lacks. Only helm updates Chart.lock"},
	{"deploy install upgrade sync", "apply,install,sync", ""},
	{"inspect get describe show output", "status,show", ""},
	{"ls list", "list,status", ""},
	{"delete uninstall rm", "destroy,uninstall,forget", ""},
	{"template render", "build,render", ""},
	{"lint validate", "check", ""},
	{"drift", "state drift", ""},
	{"refresh", "state drift", `leave this step out, because every run reads the live objects. "state drift" shows what has changed`},
	{"log", "logs", ""},
	{"revisions releases app-change", "history", ""},
	{"undo revert restore", "rollback", ""},
	{"import adopt", "state adopt,adopt", ""},
	{"mv rename", "state rename,rename", ""},
	{"force-unlock unlock", "state unlock", ""},
	{"lock", "state lock", ""},
	{"deploy-config", "config defaults", ""},
	{"rollout/status", "status", `leave this step out, because "apply" waits. To wait for another deployer, use "status --watch --exit-code --timeout 10m", which only fails at that timeout`},
	{"rollout/restart", "apply", `use "apply --restart-stale" for Pods with outdated values of a ConfigMap or Secret, and kubectl for any other restart`},
	{"rollout/pause rollout/resume", "status", "there is no equivalent: use kubectl"},
	{"rollout", "status", `use "status --watch --exit-code --timeout 10m" to wait, "history" to list revisions, and "rollback" to return to one`},
	{"wait", "status", `use "status --watch --exit-code --timeout 30s" to wait until recorded objects are ready. Other conditions and deletions need kubectl wait`},
	{"workspace env", "apply", "declare environments in the tazuna.yaml, and select one with -e"},
	{"app-group", "apply", `list the manifests in a tazuna.yaml, and use "apply"`},
	{"test", "apply", `there is no equivalent. "apply" runs spec.tests of the tazuna.yaml, and no test of a chart`},
	{"create", "apply", `use "init" to start a tazuna.yaml, or "apply" to create objects`},
	{"repo registry search pull push verify", "apply", "there is no equivalent: use helm for charts and repositories. --chart reads its repositories and logins"},
	{"taint untaint fmt graph console label edit patch scale set", "apply", `there is no equivalent: change the files, and use "apply"`},

	// Flags that select.
	{"--a --app --release --release-name --name-template", "--manifest", ""},
	{"--env --workspace", "--environment", ""},
	{"--file --chdir --file-path", "--filename", ""},
	{"--into-ns", "--namespace", "use the field namespace of a kustomization to move all objects. -n only places those without a namespace"},
	{"--app-namespace", "--namespace", ""},
	{"--kube-context --kubeconfig-context", "--context", ""},
	{"--kube-apiserver", "--server", ""},
	{"--kube-token", "--token", ""},
	{"--kube-as-user", "--as", ""},
	{"--kube-as-group", "--as-group", ""},
	{"--kube-ca-file", "--certificate-authority", ""},
	{"--kube-insecure-skip-tls-verify", "--insecure-skip-tls-verify", ""},
	{"--kube-tls-server-name", "--tls-server-name", ""},
	{"--show-only", "--name", "there is no equivalent: --kind and --name select objects instead of templates"},
	{"--target --filter-name", "--name", ""},
	{"--filter-kind", "--kind", ""},
	{"--filter-labels --label-selector", "--selector", ""},
	{"--revision", "--to", ""},
	{"--cluster-name", "--environment", "remove it, because it changes no object. -e selects an environment"},
	{"--A --all-namespaces --all", "--manifest", `there is no equivalent here: "status -A" lists the manifests of all namespaces`},

	// Flags that build.
	{"--version", "--chart-version", ""},
	{"--devel", "--chart-version", `use --chart-version ">=0.0.0-0"`},
	{"--var-file", "--var", "use vars of an environment, --var NAME=VALUE, or --values for a chart"},
	{"--reuse-values --reset-then-reuse-values", "--keep-set", "use --keep-set, and repeat --values"},
	{"--reset-values", "--values", "remove it, because every run starts from the chart's values"},
	{"--include-crds", "--chart", "remove it, because crds/ is included unless you use --skip-crds"},
	{"--post-renderer --post-renderer-args", "--chart", "use the block kustomize of the manifest in a tazuna.yaml"},
	{"--dependency-update", "--chart", "remove it, because every build fetches the dependencies that charts/ lacks"},
	{"--plain-http", "--chart", "set helm.plainHTTP in a tazuna.yaml"},
	{"--ca-file", "--chart", "set helm.caFile in a tazuna.yaml, or TAZUNA_REGISTRY_CA_FILE"},
	{"--username", "--chart", `set helm.auth.username in a tazuna.yaml, or log in with "helm repo add" or "helm registry login"`},
	{"--password", "--chart", "set helm.auth.passwordEnv in a tazuna.yaml to the name of a variable"},
	{"--pass-credentials", "--chart", "set helm.passCredentials in a tazuna.yaml"},
	{"--cert-file --key-file", "--chart", `give it to "helm repo add", and use --chart REPOSITORY/NAME`},
	{"--skip-schema-validation", "--chart", "set helm.skipSchemaValidation in a tazuna.yaml"},
	{"--disable-openapi-validation", "--validate", "use --validate ignore"},
	{"--kube-version", "--chart", "set helm.kubeVersion in a tazuna.yaml"},
	{"--api-versions", "--chart", "set helm.apiVersions in a tazuna.yaml"},
	{"--registry-config", "--chart", "set HELM_REGISTRY_CONFIG"},
	{"--repository-config", "--chart", "set HELM_REPOSITORY_CONFIG"},
	{"--repository-cache --content-cache", "--chart", "remove it, because the plugin has a cache of its own"},
	{"--verify --keyring", "--chart", `there is no equivalent: run "helm verify" first`},
	{"--skip-tests", "--chart", "remove it, because the tests of a chart never run"},
	{"--is-upgrade", "--chart", `there is no equivalent: "diff" renders an installed release as an upgrade`},
	{"--labels --enable-dns --hide-notes --render-subchart-notes --output-dir", "--chart", "there is no equivalent"},
	{"--generate-name --g", "--manifest", "there is no equivalent: name the manifest"},
	{"--set --values", "--settings", "put the settings in a file, and use --settings FILE"},
	{"--bundle", "--instance,--tag", "name the directory of the package as an argument"},

	// Flags that write.
	{"--auto-approve --input --non-interactive", "--yes", ""},
	{"--i --install", "--chart", "remove it, because apply installs a missing release"},
	{"--record", "--manifest", "remove it, because every run is recorded"},
	{"--server-side", "--manifest", "remove it, because every apply is server-side"},
	{"--wait --wait-for-jobs", "--yes", "remove it, because the command waits by default"},
	{"--apply-timeout --wait-resource-timeout", "--timeout", ""},
	{"--diff-run", "--dry-run", ""},
	{"--force", "--recreate", "use --recreate to replace objects that can't be updated. It overwrites no fields of others"},
	{"--force", "--yes", "use --yes to skip the question"},
	{"--sync", "--always-write", "remove it, because only changed objects are written unless you use --always-write"},
	{"--qps --burst-limit", "--concurrency", "remove it, because the plugin limits the number of concurrent requests instead"},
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
	{"--hide-secret --suppress-secrets", "--show-secrets", "remove it, because Secrets are masked by default"},
	{"--allow-unreleased --three-way-merge", "--chart", "remove it, because every diff compares with the live objects"},
	{"--json", "--output", ""},
	{"--no-color", "--color", "use --color never"},
	{"--debug --log-level", "--v", "use -v 6 to log requests"},
	{"--l", "--v", "this command has no label selector. To log requests, use -v 6"},
	{"--max", "--revision", "there is no equivalent: the newest revision is printed first"},
	{"--detailed-exitcode --diff-exit-status", "--yes", `use the command "diff", which exits with 1 for differences and with 2 for an error. --dry-run exits with 0 for differences`},
	{"--detailed-exitcode --diff-exit-status", "--manifest", "remove it, because diff always exits with 1 for differences and with 2 for an error"},
}

// advisedFlags matches an advice that begins with the complete flags to use.
var advisedFlags = regexp.MustCompile(`^use (-[^,]+?)(,| to |$)`)

// foreignValueFlags are the flags of the table whose value may be the next argument. Others have the type of their
// equivalent, or no value.
const foreignValueFlags = `--into-ns --show-only --var-file --post-renderer --post-renderer-args --ca-file --username --password
	--cert-file --key-file --kube-version --api-versions --registry-config --repository-config --repository-cache
	--content-cache --keyring --labels --output-dir --qps --burst-limit --cascade --max --out --save --set --values --bundle
	--cluster-name --log-level --l`

// foreignSwitches have no value, although their equivalents need one.
const foreignSwitches = "--json --c --diff-changes --release-name"

// findHabit returns our word for a command or flag of another tool, or else an advice. Both are empty for an
// unknown word.
func findHabit(cmd *cobra.Command, word string) (equivalent, advice string) {
	for _, h := range habits {
		if !slices.Contains(strings.Fields(h.theirs), word) {
			continue
		}
		ours := strings.Split(h.ours, ",")
		i := slices.IndexFunc(ours, func(name string) bool { return hasCommandOrFlag(cmd, name) })
		switch {
		case i < 0:
		case h.advice != "":
			return "", h.advice
		default:
			return ours[i], ""
		}
	}
	return "", ""
}

// answerHabit returns the end of the error for an unknown command or flag, or "".
func answerHabit(cmd *cobra.Command, word string) string {
	equivalent, advice := findHabit(cmd, word)
	switch {
	case advice != "":
		return "; " + advice
	case equivalent != "":
		return fmt.Sprintf("%s %q?", wording.Suggestion, equivalent)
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
