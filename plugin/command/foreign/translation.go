package foreign

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// AnswerLines makes an error about flags or arguments cover the whole command line.
func AnswerLines(cmd *cobra.Command, env *cli.Env) {
	answer := func(cmd *cobra.Command, err error) error {
		text := translateLine(cmd.Root(), env.Arguments, env.Getenv)
		if text == "" {
			return err
		}
		return cli.UsageError(cmd, errors.New(text))
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return answer(cmd, cli.UsageError(cmd, suggestFlag(cmd, err)))
	})
	check := cmd.Args
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if err := check(cmd, args); err != nil {
			return answer(cmd, err)
		}
		return nil
	}
	for _, sub := range cmd.Commands() {
		AnswerLines(sub, env)
	}
}

// needsValue ends the advice for a flag whose value only the user knows.
const needsValue = " with a value"

// translation is our form of a foreignLine.
type translation struct {
	foreignLine
	// answers has a line for each foreign word. words are quoted for a shell.
	answers, words []string
	// omitted are the flags that words lacks. isUnclear is set if the line can't be translated.
	omitted   []string
	isUnclear bool
	// advised are flags with their values, which the line gets unless it has them.
	advised   []string
	variables secretVariables
}

// translateLine returns the error for a command line with several foreign words, with the name of a tool, or with a chart
// as an argument. It returns "" for any other line.
func translateLine(root *cobra.Command, words []string, getenv func(string) string) string {
	line, isCommand := parseForeignLine(root, words)
	if !isCommand || slices.Contains(line.arguments, "") {
		return ""
	}
	t := translation{
		foreignLine: line,
		answers:     line.renamed,
		words:       []string{line.cmd.CommandPath()},
		variables:   newSecretVariables(),
	}
	t.addArguments()
	if t.isHelmDiff {
		t.addHelmDiffDefaults(getenv)
	}
	for _, f := range line.flags {
		t.addFlag(f)
	}
	namesChart := t.hasChartArgument() && mayBeChart(t.arguments[len(t.arguments)-1])
	if len(t.answers) < 2 && !namesChart && t.tool == "" && !t.setsImage {
		return ""
	}
	t.addMissing()
	return t.String()
}

// addMissing adds what the other tool does without being asked, and the advised flags.
func (t *translation) addMissing() {
	for _, flags := range t.advised {
		if name, _, _ := strings.Cut(flags, " "); !slices.Contains(t.words, name) {
			t.words = append(t.words, flags)
		}
	}
	deletesInOtherTool := t.hasFlag("-a", "--app") || t.cmd.Name() == "rollback" // a chart needs no flag for that
	if deletesInOtherTool && !t.predictsHelm() && t.cmd.Flag("prune") != nil && !t.hasFlag("--prune") {
		t.answer("--prune", "add it to delete the objects that leave the release")
		t.words = append(t.words, "--prune")
	}
	if t.tool == "kubectl" && t.cmd.Flag("yes") != nil {
		t.answer("the name", "add one for this set of objects")
		t.words = slices.Insert(t.words, 1, t.variables.require("NAME"))
	}
	isForPipeline := t.hasChartArgument() || t.tool == "kubectl"
	if t.cmd.Flag("yes") != nil && isForPipeline && !t.hasFlag("--yes", "-y", "--dry-run") {
		t.answer("--yes", "add it in a pipeline, because the command asks first")
	}
}

// mayBeChart is false for a word that is more likely a second manifest, or a file without its -f.
func mayBeChart(word string) bool {
	if _, err := os.Stat(filepath.Join(word, "Chart.yaml")); err == nil {
		return true
	}
	_, err := os.Stat(word)
	return strings.HasSuffix(word, ".tgz") || (err != nil && strings.Contains(word, "/"))
}

func (t *translation) String() string {
	text := "the command line needs these changes:\n  " + strings.Join(t.answers, "\n  ")
	command := strings.Join(t.words, " ")
	switch {
	case t.isUnclear:
		return text
	case len(t.omitted) > 0:
		return text + "\nThe command leaves out " + strings.Join(t.omitted, ", ") + ".\nUse: " + command
	}
	return text + "\nUse: " + command
}

func (t *translation) answer(word, text string) {
	if line := word + ": " + text; !slices.Contains(t.answers, line) {
		t.answers = append(t.answers, line)
	}
}

func (t *translation) omit(f typedFlag, advice string) {
	t.answer(f.name, advice)
	if match := advisedFlags.FindStringSubmatch(advice); match != nil && !strings.HasSuffix(advice, needsValue) {
		if f.value != "false" {
			t.advised = append(t.advised, match[1])
		}
		return
	}
	if !slices.Contains(t.omitted, f.name) {
		t.omitted = append(t.omitted, f.name)
	}
}

func (t *translation) addArguments() {
	if t.setsImage {
		t.addImages()
		return
	}
	if t.tool == "kubectl" && len(t.arguments) > 0 {
		t.answer("the arguments", "name a manifest instead of objects. \"status\" lists the manifests")
		t.isUnclear = true
		return
	}
	if t.hasChartArgument() {
		last := len(t.arguments) - 1
		for _, name := range t.arguments[:last] {
			t.words = append(t.words, t.quoteName(name))
		}
		t.answer("the chart", "name it with --chart")
		t.words = append(t.words, "--chart", t.variables.quoteWithoutSecrets("chart", t.arguments[last]))
		return
	}
	maxArguments := 2
	if t.cmd.Flag("chart") != nil && !t.cmd.Flag("chart").Hidden {
		maxArguments = 1
	}
	if len(t.arguments) > maxArguments { // the others may be parts of a secret
		t.answer(wording.Count(len(t.arguments), "argument"), fmt.Sprintf("wanted %q", t.cmd.Use))
		t.isUnclear = true
	}
	for _, word := range t.arguments {
		t.words = append(t.words, t.variables.quoteWithoutSecrets("", word))
	}
}

// quoteName returns a valid name for the manifest of an app or a release, which may have dots.
func (t *translation) quoteName(name string) string {
	if near := config.CorrectName(name); near != name && config.CheckName(near) == nil {
		t.answer("the name", "use "+near+", because that of a manifest has only a-z, 0-9 and '-'")
		return near
	}
	return t.variables.quoteWithoutSecrets("", name)
}

func (t *translation) addFlag(f typedFlag) {
	if t.predictsHelm() && t.addHelmDiffFlag(f) {
		return
	}
	if t.hasChartArgument() && t.addFalseFriend(f) {
		return
	}
	equivalent, advice := findHabit(t.cmd, f.longName())
	switch {
	case findFlag(t.cmd, f.name) != nil:
		t.keep(f.name, f)
	case equivalent != "" && slices.Contains(strings.Fields(foreignSwitches), f.longName()):
		t.omit(f, "use "+equivalent+needsValue)
	case t.canMeanAllReleases(f) && !f.hasValue:
		t.omit(f, "there is no equivalent")
	case equivalent != "" && !f.hasValue && findFlag(t.cmd, equivalent).NoOptDefVal == "": // perhaps an unset variable
		t.omit(f, "use "+equivalent+needsValue)
		t.isUnclear = true
	case equivalent != "":
		t.answer(f.name, "use "+equivalent)
		t.keep(equivalent, f)
	case advice != "" && f.keepsDependents(), // the command would delete them
		f.failsOnChanges() && t.cmd.Flag("yes") != nil: // the command would succeed
		t.omit(f, advice)
		t.isUnclear = true
	case advice != "":
		t.omit(f, advice)
	default:
		t.omit(f, "unknown flag"+guessFlag(t.cmd, strings.TrimLeft(f.name, "-")))
		t.isUnclear = true
	}
}

// addFalseFriend handles a flag of Helm that has another meaning here. It returns false for other flags.
func (t *translation) addFalseFriend(f typedFlag) bool {
	long := map[string]string{"-l": "--labels", "-a": "--api-versions", "-s": "--show-only"}[f.name]
	switch {
	case long != "":
		_, advice := findHabit(t.cmd, long)
		t.omit(f, cmp.Or(advice, "there is no equivalent"))
	case f.name == "-f":
		t.answer(f.name, "use --values")
		t.keep("--values", f)
	case f.name == "--insecure-skip-tls-verify":
		t.omit(f, "set helm.insecureSkipVerify in a tazuna.yaml. Here the flag concerns the API server")
	case f.name == "--wait" && f.hasValue && f.value != "true" && f.value != "false":
		t.omit(f, "remove it, because apply waits unless you use --wait=false")
	default:
		return false
	}
	return true
}

// keep adds a flag under one of our names.
func (t *translation) keep(name string, f typedFlag) {
	ours := findFlag(t.cmd, name)
	value := t.variables.quoteWithoutSecrets(ours.Name, f.value)
	switch {
	case !f.hasValue:
		t.words = append(t.words, name)
	case ours.NoOptDefVal != "":
		t.words = append(t.words, name+"="+value)
	case ours.Name == "manifest" && len(t.arguments) == 0:
		t.words = slices.Insert(t.words, 1, t.quoteName(f.value))
	default:
		t.words = append(t.words, name, value)
	}
}
