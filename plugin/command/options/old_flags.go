package options

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
)

// These are flags of the original tool that scripts may still use. They are hidden from
// help and completion. Old flags of a single command, such as --sync and --force, are
// defined in that command.
const (
	oldFilePath    = "file-path"
	oldLogLevel    = "log-level"
	oldLevelLetter = "l"
)

// NoOldLevelLetter annotates a command that doesn't accept -l LEVEL. It also covers the commands below.
const NoOldLevelLetter = "tazuna/no-old-level-letter"

// debugVerbosity is the verbosity for --log-level=debug. It logs every request.
const debugVerbosity = 6

// AddOldFlags adds the old flags to all commands. --file-path is an alias for
// --filename, and --log-level an alias for -v.
func AddOldFlags(root *cobra.Command) {
	root.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		switch name {
		case oldFilePath:
			name = "filename"
		case "to-revision": // kubectl rollout undo
			name = "to"
		}
		return pflag.NormalizedName(name)
	})
	f := root.PersistentFlags()
	f.String(oldLogLevel, "", "Accepted for old scripts: debug is -v 6")
	_ = f.MarkHidden(oldLogLevel)
}

// AddOldLevelLetter adds the original tool's -l LEVEL to a command without its own
// -l. In the other commands, -l is kubectl's label selector.
func AddOldLevelLetter(cmd *cobra.Command) {
	for c := cmd; c != nil; c = c.Parent() {
		if c.Annotations[NoOldLevelLetter] != "" {
			return
		}
	}
	if cmd.Flags().ShorthandLookup(oldLevelLetter) == nil {
		flags.For(cmd).VarP(new(oldLevel), oldLevelLetter, oldLevelLetter, "Accepted for old scripts: -l debug is -v 6",
			flags.Hidden, flags.NotInPlan, flags.NotInUndo)
	}
}

// oldLevel is a log level of the original tool. Other values are refused, because the
// user may have meant a label selector.
type oldLevel string

func (l *oldLevel) String() string { return string(*l) }

func (*oldLevel) Type() string { return "level" }

// Set accepts the log levels of the original tool.
func (l *oldLevel) Set(text string) error {
	if !isOldLevel(text) {
		return fmt.Errorf("this command has no label selector, so -l is the original tool's log level: wanted debug, info, warn or error, found %q", text)
	}
	*l = oldLevel(text)
	return nil
}

// selectorOrLevel is -l of the commands that write. The four log levels don't count as selectors.
type selectorOrLevel struct {
	pflag.Value
	level string
}

// AcceptLevelAsSelector lets -l of a command take a log level too.
func AcceptLevelAsSelector(cmd *cobra.Command) {
	selector := cmd.Flags().Lookup("selector")
	selector.Value = &selectorOrLevel{Value: selector.Value}
}

// Set accepts a selector or a log level.
func (s *selectorOrLevel) Set(text string) error {
	if isOldLevel(text) {
		s.level = text
		return nil
	}
	return s.Value.Set(text)
}

func isOldLevel(word string) bool {
	return slices.Contains([]string{"debug", "info", "warn", "error"}, word)
}

// ReadOldFlags applies the old flags and prints the current flags to use instead. If a
// command defines its own --log-level, that flag is ignored here.
func ReadOldFlags(env *cli.Env, cmd *cobra.Command) {
	if f := cmd.Flag(oldLogLevel); f.Changed && f == cmd.Root().PersistentFlags().Lookup(oldLogLevel) {
		takeOldLevel(env, "--"+oldLogLevel, f.Value.String())
	}
	if f := cmd.Flag(oldLevelLetter); f != nil && f.Changed {
		takeOldLevel(env, "-"+oldLevelLetter, f.Value.String())
	}
	if cmd.Flags().Changed("cluster-name") {
		env.Note("note: --cluster-name has no effect, as in the original tool")
	}
	if f := cmd.Flag("selector"); f != nil {
		s, ok := f.Value.(*selectorOrLevel)
		if ok && s.level != "" {
			takeOldLevel(env, "-"+oldLevelLetter, s.level)
		}
	}
}

func takeOldLevel(env *cli.Env, flag, level string) {
	env.Note("note: %s is the original tool's flag for -v, so %s is read as -v %d",
		flag, level, oldVerbosity(env, level))
}

// oldVerbosity applies an old log level, unless -v is set. It returns the resulting
// verbosity.
func oldVerbosity(env *cli.Env, level string) int {
	if env.Verbosity == 0 && level == "debug" {
		env.Verbosity = debugVerbosity
	}
	return env.Verbosity
}
