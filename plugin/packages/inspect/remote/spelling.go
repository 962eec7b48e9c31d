package remote

import (
	"net/url"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// topic is the subject of a question.
type topic string

const (
	dumps     topic = "packages/dump"
	snapshots topic = "packages/snapshots"
	logs      topic = "packages/logs"
	renders   topic = "packages/render"
	queues    topic = "queues/dump"
	converge  topic = "converge"
	global    topic = "packages/global/dump"
	nodes     topic = "scheduler/dump"
)

// question is a question for a Transport.
type question struct {
	topic topic
	// name is the name of the application. "" means all.
	name string
	show bool
	// more has all parameters.
	more url.Values
}

// parseQuestion parses a path and query of debug.Client. ok is false if Deckhouse has no
// command for the question.
func parseQuestion(path string, query url.Values) (q question, ok bool) {
	path, ok = strings.CutPrefix(path, debug.Prefix)
	if !ok {
		return q, false
	}
	q = question{topic: topic(path), name: query.Get("name"), show: query.Get("secrets") == "show", more: query}
	switch q.topic {
	case dumps, queues, nodes, converge, global:
		return q, true
	}
	for _, t := range []topic{snapshots, renders, logs} {
		if name, found := strings.CutPrefix(path, string(t)+"/"); found {
			plain, err := url.PathUnescape(name)
			q.topic = t
			q.name = plain
			return q, err == nil && plain != ""
		}
	}
	return q, false
}

// spellings returns the commands for a question, the newest form first. It requests all
// applications and the whole graph, because secrets and subscribers are only known from the
// complete data.
func (q question) spellings() [][]string {
	switch q.topic {
	case queues: // the newest version prints a table without -o json
		newest := []string{"queue", "dump", "-o", "json"}
		newer := []string{"queue", "dump"}
		if q.name != "" {
			newest = append(newest, "--name", q.name)
			newer = append(newer, "--name", q.name)
		}
		return [][]string{newest, newer, {"queue", "list"}}
	case nodes:
		return [][]string{{"scheduler", "dump"}}
	case converge:
		return [][]string{{"converge", "-o", "json"}}
	case global:
		return [][]string{{"global", "dump"}}
	case snapshots:
		return [][]string{{"snapshots", q.name}}
	case renders:
		return [][]string{{"render", q.name}}
	}
	return [][]string{{"dump"}}
}

// unknownWords matches the messages about unknown commands and flags of all command-line
// libraries that Deckhouse has used.
var unknownWords = regexp.MustCompile(`(?i)\bunknown (?:(?:long|short|shorthand) )?(?:flag|command)\b|\bexpected command but got\b|\bunexpected argument\b`)

// isUnknown reports whether the program didn't know the command. Other failures return false.
func isUnknown(o Output) bool { return o.Code != 0 && unknownWords.Match(o.Stderr) }
