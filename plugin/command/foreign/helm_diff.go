package foreign

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
)

// helmDiffFlag answers flags of helm diff upgrade.
type helmDiffFlag struct {
	// names are separated by spaces.
	names string
	// takesValue is set if the next argument belongs to the flag.
	takesValue bool
	// ours is our flag with the same meaning. advice says why the line needs no such flag. Without either, the
	// flag changes the upgrade in a way that diff --from helm can't predict.
	ours, advice string
}

const (
	showsAllChanges = "remove it, because diff shows every changed field. --kind and --name select objects"
	readsCluster    = "remove it, because diff checks the chart with the cluster, as helm upgrade does"
)

// helmDiffFlags has all flags of helm diff upgrade 3.15. The flags of Helm itself are among the habits.
var helmDiffFlags = []helmDiffFlag{
	{names: "--values -f", takesValue: true, ours: "--values"},
	{names: "--set", takesValue: true, ours: "--set"},
	{names: "--set-string", takesValue: true, ours: "--set-string"},
	{names: "--set-literal", takesValue: true, ours: "--set-literal"},
	{names: "--set-json", takesValue: true, ours: "--set-json"},
	{names: "--set-file", takesValue: true, ours: "--set-file"},
	{names: "--reuse-values", ours: "--reuse-values"},
	{names: "--repo", takesValue: true, ours: "--repo"},
	{names: "--version", takesValue: true, ours: "--chart-version"},
	{names: "--kubeconfig", takesValue: true, ours: "--kubeconfig"},
	{names: "--kube-context", takesValue: true, ours: "--context"},
	{names: "--context -C", takesValue: true, ours: "--context-lines"},
	{names: "--show-secrets --show-secrets-decoded", ours: "--show-secrets"},

	{names: "--install --allow-unreleased", advice: "remove it, because diff also shows an installation. If Helm creates the namespace, add --create-namespace"},
	{names: "--detailed-exitcode", advice: "remove it, because diff exits with 1 for differences and with 2 for an error. helm diff does the opposite"},
	{names: "--three-way-merge", advice: "remove it, because every diff compares with the live objects"},
	{names: "--suppress-secrets -q", advice: "remove it, because Secrets are masked by default"},
	{names: "--color", advice: "use --color always"},
	{names: "--no-color", advice: "use --color never"},
	{names: "--output", takesValue: true, advice: "there is no equivalent: the formats of --view and -o differ from those of helm diff"},
	{names: "--suppress --suppress-output-line-regex", takesValue: true, advice: showsAllChanges},
	{names: "--find-renames -D", takesValue: true, advice: "remove it, because diff pairs generated names by itself"},
	{names: "--normalize-manifests --strip-trailing-cr", advice: "remove it, because diff compares values and not text"},
	{names: "--no-hooks --include-tests", advice: "remove it, because diff always shows the changed hooks"},
	{names: "--include-crds", advice: "remove it, because diff shows crds/ if Helm installs them"},
	{names: "--disable-validation --disable-openapi-validation --dry-run", advice: readsCluster},
	{names: "--api-versions -a --kube-version", takesValue: true, advice: readsCluster},
	{names: "--insecure-skip-tls-verify", advice: `give it to "helm repo add", and use --chart REPOSITORY/NAME. Here the flag concerns the API server`},

	{names: "--reset-values --reset-then-reuse-values --take-ownership --devel --enable-dns --skip-schema-validation"},
	{names: "--post-renderer --post-renderer-args --server-side", takesValue: true},
}

func findHelmDiffFlag(name string) (helmDiffFlag, bool) {
	i := slices.IndexFunc(helmDiffFlags, func(f helmDiffFlag) bool { return slices.Contains(strings.Fields(f.names), name) })
	if i < 0 {
		return helmDiffFlag{}, false
	}
	return helmDiffFlags[i], true
}

func (l foreignLine) predictsHelm() bool {
	return l.isHelmDiff || (l.cmd.Name() == "diff" && l.hasFlag("--from"))
}

func (l foreignLine) setsKeys() bool {
	return l.hasFlag("--set", "--set-string", "--set-literal", "--set-json", "--set-file")
}

// addHelmDiffFlag handles a flag whose usual answer doesn't hold for diff --from helm. It returns false for other
// flags. A flag that we lack prevents the translation, since the diff would be about another upgrade.
func (t *translation) addHelmDiffFlag(f typedFlag) bool {
	theirs, isTheirs := findHelmDiffFlag(f.name)
	equivalent, _ := findHabit(t.cmd, f.longName())
	ours := findFlag(t.cmd, cmp.Or(equivalent, f.name))
	isOurs := ours != nil && !flags.Has(ours, flags.NotInHelmDiff)
	whyNeedless := cmp.Or(theirs.advice, t.explainNeedless(f))
	hasTheirMeaning := isTheirs && t.isHelmDiff
	switch {
	case f.name == "--debug", isOurs && !hasTheirMeaning:
		return false
	case theirs.ours != "" && theirs.takesValue && !f.hasValue: // perhaps an unset variable
		t.omit(f, "use "+theirs.ours+needsValue)
		t.isUnclear = true
	case theirs.ours != "":
		if theirs.ours != f.name {
			t.answer(f.name, "use "+theirs.ours)
		}
		t.keep(theirs.ours, f)
	case whyNeedless != "":
		t.omit(f, whyNeedless)
	default:
		t.omit(f, "diff --from helm has no equivalent")
		t.isUnclear = true
	}
	return true
}

// explainNeedless returns why a flag that we lack has no effect in this line, or "".
func (t *translation) explainNeedless(f typedFlag) string {
	hasValues := t.setsKeys() || t.hasFlag("-f", "--values")
	switch {
	case f.name == "--reset-values" && hasValues && !t.hasFlag("--reuse-values"):
		return "remove it, because Helm drops the values of the release if it gets others"
	case f.name == "--devel" && t.hasFlag("--version"):
		return "remove it, because the version decides"
	case f.name == "--server-side" && f.value == "auto":
		return "remove it, because diff reads the method from the release"
	}
	return ""
}

// addHelmDiffDefaults adds the flags for what helm diff does without one.
func (t *translation) addHelmDiffDefaults(getenv func(string) string) {
	if !t.hasFlag("--from") {
		t.words = append(t.words, "--from", "helm")
	}
	t.addVariable(getenv, "HELM_NAMESPACE", "-n", "--namespace")
	t.addVariable(getenv, "HELM_KUBECONTEXT", "--context", "--kube-context")
	failsOnChanges := slices.ContainsFunc(t.flags, func(f typedFlag) bool { return f.failsOnChanges() && f.value != "false" })
	if !failsOnChanges && !t.hasFlag("--exit-code") {
		t.answer("--exit-code=false", "add it, because diff exits with 1 for differences, where helm diff exits with 0")
		t.words = append(t.words, "--exit-code=false")
	}
}

// addVariable adds our flag for a variable of Helm, unless the line has Helm's flag for it.
func (t *translation) addVariable(getenv func(string) string, variable, ours, theirs string) {
	value := getenv(variable)
	_, hasOtherMeaning := findHelmDiffFlag(ours)
	if value == "" || t.hasFlag(theirs) || (t.hasFlag(ours) && !hasOtherMeaning) {
		return
	}
	t.answer(variable, "use "+ours+", because the plugin doesn't read this variable")
	t.keep(ours, typedFlag{value: value, hasValue: true})
}
