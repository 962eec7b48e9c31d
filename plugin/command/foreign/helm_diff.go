package foreign

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
)

// needlessInHelmDiff are the flags of helm-diff without which diff --from helm finds the same changes.
const needlessInHelmDiff = `--install --allow-unreleased --three-way-merge --detailed-exitcode --suppress-secrets --no-color --debug
	--insecure-skip-tls-verify`

func (l foreignLine) predictsHelm() bool {
	return l.isHelmDiff || (l.cmd.Name() == "diff" && l.hasFlag("--from"))
}

// addHelmDiffFlag handles a flag whose usual answer doesn't hold for diff --from helm. It returns false for other
// flags. A flag that we lack prevents the translation, since the diff would be about another upgrade.
func (t *translation) addHelmDiffFlag(f typedFlag) bool {
	equivalent, _ := findHabit(t.cmd, f.longName())
	ours := findFlag(t.cmd, cmp.Or(equivalent, f.name))
	switch {
	case f.name == "-f", slices.Contains(strings.Fields(needlessInHelmDiff), f.name):
		return false
	case f.name == "-C", f.name == "--context" && t.isHelmDiff:
		t.answer(f.name, "use --context-lines")
		t.keep("--context-lines", f)
	case f.name == "--color" && t.isHelmDiff && !f.hasValue:
		t.omit(f, "use --color always")
	case f.name == "--reset-values" && t.hasFlag("-f", "--values", "--set", "--set-string") && !t.hasFlag("--reuse-values"):
		t.omit(f, "remove it, because Helm drops the values of the release if it gets others")
	case ours == nil, flags.Has(ours, flags.NotInHelmDiff):
		t.omit(f, "diff --from helm has no equivalent")
		t.isUnclear = true
	default:
		return false
	}
	return true
}
