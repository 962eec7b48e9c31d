package house

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var (
	quotedCode  = regexp.MustCompile("(?ms)^ *```.*?^ *```$|`[^`\n]+`")
	ourCommand  = regexp.MustCompile(`kubectl[ -]tazuna((?: [a-z][a-z-]*)*)([^|;&>)#\n]*)`)
	indexRow    = regexp.MustCompile(`(?m)^\| \[?kubectl tazuna ([a-z -]*[a-z])`)
	quotedValue = regexp.MustCompile(`='[^']*'`)
	flagOfLine  = regexp.MustCompile(`(?:^|\s)(--[a-z][a-z-]*|-[a-zA-Z])\b`)
)

// TestDocumentedCommandsExist checks that every command and flag in the documents exists. It looks them
// up in the reference, which is generated from the program.
func TestDocumentedCommandsExist(t *testing.T) {
	files := textFiles(t)
	looked := 0
	for _, name := range namesOf(files, ".md") {
		if strings.HasPrefix(name, "docs/commands/") {
			continue
		}
		for _, code := range quotedCode.FindAllString(files[name], -1) {
			code = strings.ReplaceAll(code, `"kubectl`, "\nkubectl") // a message may quote several commands
			for _, match := range ourCommand.FindAllStringSubmatch(code, -1) {
				looked++
				for _, wrong := range unknownWords(files, strings.Fields(match[1]), match[2]) {
					t.Errorf("%s: %s: %s", name, match[0], wrong)
				}
			}
		}
	}
	assert.Greater(t, looked, 60, "the test no longer finds the commands")
}

func TestUnknownWordsFindsTypos(t *testing.T) {
	files := textFiles(t)
	assert.Empty(t, unknownWords(files, []string{"state", "show", "web"}, " deployment/api -o yaml --context one"))
	assert.Equal(t, []string{"there is no command aply"}, unknownWords(files, []string{"aply"}, " -f x --yes"))
	assert.Equal(t, []string{"apply has no flag --atomically", "apply has no flag -x"}, unknownWords(files, []string{"apply"}, " --yes --atomically -x"))
	assert.Equal(t, []string{"there is no command state drft"}, unknownWords(files, []string{"state", "drft"}, ""))
}

// unknownWords returns the commands and flags that the reference doesn't have. words are the
// commands and possibly arguments, and rest is the rest of the line.
func unknownWords(files map[string]string, words []string, rest string) []string {
	if len(words) == 0 || words[0] == "help" {
		return nil
	}
	global := files["docs/commands/README.md"]
	var commands []string
	for _, row := range indexRow.FindAllStringSubmatch(global, -1) {
		commands = append(commands, row[1])
	}
	depth := 0
	for depth < len(words) && slices.Contains(commands, strings.Join(words[:depth+1], " ")) {
		depth++
	}
	isSubcommand := func(command string) bool { return strings.HasPrefix(command, strings.Join(words[:depth], " ")+" ") }
	takesCommand := depth < len(words) && slices.ContainsFunc(commands, isSubcommand)
	if depth == 0 || takesCommand {
		return []string{"there is no command " + strings.Join(words[:depth+1], " ")}
	}
	var wrong []string
	page := files[path.Join("docs/commands", strings.Join(words[:depth], "_")+".md")] // a mere group of commands has none
	for _, flag := range flagOfLine.FindAllStringSubmatch(quotedValue.ReplaceAllString(rest, ""), -1) {
		row := "`" + flag[1] + "`"
		if !strings.Contains(page, row) && !strings.Contains(global, row) && flag[1] != "--help" && flag[1] != "-h" {
			wrong = append(wrong, fmt.Sprintf("%s has no flag %s", strings.Join(words[:depth], " "), flag[1]))
		}
	}
	return wrong
}
