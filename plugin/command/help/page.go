package help

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// The width of the help is the terminal's, within these limits.
	minHelpColumns, maxHelpColumns = 40, 110
	// maxNameColumns limits the first column. A longer name gets a line of its own.
	maxNameColumns = 30
)

// Install replaces cobra's help. As in kubectl, only `options` lists the many global flags.
func Install(root *cobra.Command, env *cli.Env) {
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		page := newHelpPage(env)
		text := cmp.Or(cmd.Long, cmd.Short)
		groups := GroupFlags(cmd)
		next := fmt.Sprintf("Use %q for the flags of every command: the connection, --color, -v and --profile.",
			env.Name+" options")
		if isHelpShort(cmd) && cmd.HasParent() {
			text = shortenDescription(text)
			groups = selectDailyFlags(groups, cmd.Name())
			next = "Use --help-all for all flags and details.\n" + next
		} else if isHelpShort(cmd) {
			next = "Use --help-all for more commands.\n" + next
		}
		page.addText(text)
		page.addUsage(cmd)
		page.addTables(describeFlags(groups))
		if cmd.HasAvailableSubCommands() {
			next = fmt.Sprintf("Use %q for the help of a command.\n", cmd.CommandPath()+" [command] --help") + next
		}
		page.add(printers.Wrap(next, page.columns, 0)...)
		_ = page.print(cmd.OutOrStdout()) // cobra expects no error
	})
}

// PrintGlobalFlags prints the flags that every command accepts.
func PrintGlobalFlags(cmd *cobra.Command, env *cli.Env) error {
	page := newHelpPage(env)
	page.addTables(describeFlags([]FlagGroup{{"These flags can be passed to any command", ListVisibleFlags(cmd.InheritedFlags())}}))
	return page.print(env.Out)
}

// helpPage collects sections, which an empty line separates.
type helpPage struct {
	columns  int
	sections []string
}

func newHelpPage(env *cli.Env) *helpPage {
	return &helpPage{columns: min(max(cmp.Or(env.Columns(), maxHelpColumns), minHelpColumns), maxHelpColumns)}
}

func (p *helpPage) print(out io.Writer) error {
	_, err := fmt.Fprintln(out, strings.Join(p.sections, "\n\n"))
	return printers.IgnoreClosed(err)
}

func (p *helpPage) add(lines ...string) { p.sections = append(p.sections, strings.Join(lines, "\n")) }

// ownLine matches a line that doesn't continue the one before: it is empty, indented, an item of a
// list, or has a label.
var ownLine = regexp.MustCompile(`^($|\s|- |[A-Z]\w*: )`)

// addText fills the paragraphs of a text.
func (p *helpPage) addText(text string) {
	var paragraphs, lines []string
	isOpen := false
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		if isOpen && !ownLine.MatchString(line) {
			paragraphs[len(paragraphs)-1] += " " + line
		} else {
			paragraphs = append(paragraphs, line)
		}
		isOpen = line != "" && line == strings.TrimSpace(line)
	}
	for _, paragraph := range paragraphs {
		if strings.HasPrefix(paragraph, "\t") { // a command in a text of cobra
			lines = append(lines, paragraph)
		} else {
			lines = append(lines, printers.Wrap(paragraph, p.columns, 0)...)
		}
	}
	p.add(lines...)
}

func (p *helpPage) addUsage(cmd *cobra.Command) {
	usage := cmd.UseLine()
	if cli.IsGroup(cmd) {
		usage = cmd.CommandPath() + " [command]"
	}
	p.add(append([]string{"Usage:"}, breakCommand("  "+usage, p.columns, "")...)...)
	if len(cmd.Aliases) > 0 {
		p.add("Aliases:", "  "+cmd.NameAndAliases())
	}
	if cmd.HasExample() {
		p.addExamples(cmd.Example)
	}
	p.addTables(describeCommands(cmd))
}

// addExamples breaks lines so that a shell still reads them.
func (p *helpPage) addExamples(examples string) {
	lines := []string{"Examples:"}
	for line := range strings.SplitSeq(examples, "\n") {
		if comment, ok := strings.CutPrefix(line, "  # "); ok {
			for _, part := range printers.Wrap(comment, p.columns-len("  # "), 0) {
				lines = append(lines, "  # "+part)
			}
		} else {
			lines = append(lines, breakCommand(line, p.columns, ` \`)...)
		}
	}
	p.add(lines...)
}

// commandPart matches a word with the spaces before it. A flag keeps its value. Quotes, brackets and
// comments stay whole.
var commandPart = regexp.MustCompile(`\s*(#.*|(-\S+ )?(?:[^\s'"[-]|'[^']*'|"[^"]*"|\[[^]]*])(?:[^\s'"]|'[^']*'|"[^"]*")*|\S+)`)

// breakCommand breaks a command line between its arguments. Each broken line ends with the suffix.
func breakCommand(command string, columns int, suffix string) []string {
	if len(command) <= columns {
		return []string{command}
	}
	lines := []string{""}
	for _, part := range commandPart.FindAllString(command, -1) {
		last := &lines[len(lines)-1]
		if *last == "" || len(*last+part+suffix) <= columns {
			*last += part
			continue
		}
		*last += suffix
		lines = append(lines, "      "+strings.TrimSpace(part))
	}
	return lines
}

// helpTable has a name and a description in each row.
type helpTable struct {
	title string
	rows  [][2]string
}

// addTables starts the descriptions of all tables in one column.
func (p *helpPage) addTables(tables []helpTable) {
	width := 0
	for _, table := range tables {
		for _, row := range table.rows {
			if len(row[0]) <= min(maxNameColumns, p.columns*3/8) {
				width = max(width, len(row[0]))
			}
		}
	}
	for _, table := range tables {
		lines := []string{table.title + ":"}
		for _, row := range table.rows {
			name := row[0]
			if len(name) > width {
				lines = append(lines, "  "+name)
				name = ""
			}
			for _, text := range printers.Wrap(row[1], p.columns-width-4, 0) {
				lines = append(lines, fmt.Sprintf("  %-*s  %s", width, name, text))
				name = ""
			}
		}
		p.add(lines...)
	}
}

func describeCommands(cmd *cobra.Command) (tables []helpTable) {
	for _, group := range slices.Concat(cmd.Groups(), []*cobra.Group{{Title: "Commands"}}) {
		table := helpTable{title: strings.TrimSuffix(group.Title, ":")}
		for _, sub := range cmd.Commands() {
			isVisible := sub.IsAvailableCommand() || sub.Name() == "help"
			if sub.GroupID == group.ID && isVisible && isListed(sub) {
				table.rows = append(table.rows, [2]string{sub.Name(), sub.Short})
			}
		}
		if len(table.rows) > 0 {
			tables = append(tables, table)
		}
	}
	return tables
}

func describeFlags(groups []FlagGroup) (tables []helpTable) {
	for _, group := range groups {
		table := helpTable{title: group.Title}
		for _, f := range group.Flags {
			table.rows = append(table.rows, describeFlag(f))
		}
		tables = append(tables, table)
	}
	return tables
}

func describeFlag(f *pflag.Flag) [2]string {
	name := "    --" + f.Name
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", --" + f.Name
	}
	value, usage := pflag.UnquoteUsage(f)
	switch {
	case value == "":
	case f.NoOptDefVal != "":
		name += "[=" + f.NoOptDefVal + "]"
	default:
		name += " " + value
	}
	if !slices.Contains([]string{"", "[]", "false", "0", "0s"}, f.DefValue) && !strings.Contains(usage, "(default") {
		usage += " (default " + f.DefValue + ")"
	}
	return [2]string{name, usage}
}
