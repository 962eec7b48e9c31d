package hook

import (
	"path"
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// A script that doesn't know a question does its work instead. So its text decides which questions it gets.

var (
	commentLine = regexp.MustCompile(`(?m)^\s*(#|//).*$`)
	// listQuestion matches the answer, and the question as in "hook list" and ["hook", "list"].
	listQuestion   = regexp.MustCompile(`\bhook["',\\ ]+list\b|Found \S+ items`)
	configQuestion = regexp.MustCompile(`["'\x60\[(]hook["',\\ ]+config["'\x60\])]|\bhook\\ config\b`)
	// hookWord matches the first argument alone, as in case $1 in hook).
	hookWord      = regexp.MustCompile(`["']hook["']|= hook\b|\bhook\)|\bhook config\b`)
	shellQuestion = regexp.MustCompile(`--config|__config__`)
)

// scriptText has what a script shows of the two protocols.
type scriptText struct {
	// isBatch is set if it has Deckhouse's protocol, and hasList if that includes "hook list".
	isBatch, hasList bool
	// mayBeBatch is set if it shows neither protocol, and has no file extension.
	mayBeBatch bool
}

func readScript(file, fullPath string) (scriptText, error) {
	text, err := inputfile.Read(fullPath)
	if err != nil {
		return scriptText{}, err
	}
	code := commentLine.ReplaceAll(text, nil)
	mayBeBatch := path.Ext(file) == "" && !shellQuestion.Match(text)
	hasList := listQuestion.Match(code)
	isBatch := hasList || configQuestion.Match(code) || (mayBeBatch && hookWord.Match(code))
	return scriptText{isBatch: isBatch, hasList: hasList, mayBeBatch: mayBeBatch && !isBatch}, nil
}
