package targeting

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNames limits the namespaces and installations in a message.
const maxNames = 10

// AmbiguousError means that a request fits several records, or needs to name its record.
type AmbiguousError struct {
	Candidates []state.Header
	text       string
}

// Error lists the candidates, and says how to choose one.
func (e *AmbiguousError) Error() string { return e.text }

func (q Request) listEnvironments(candidates []state.Header) error {
	names := sets.New[string]()
	for _, h := range candidates {
		names.Insert(h.Qualifier)
	}
	rest := ""
	if names.Has("") {
		rest = ", and objects without an environment"
	}
	text := fmt.Sprintf("manifest %s has the environments %s%s: use -e to choose one",
		q.Manifest, strings.Join(sets.List(names.Delete("")), ", "), rest)
	return &AmbiguousError{Candidates: candidates, text: text}
}

func (q Request) listInstallations(candidates []state.Header, advice string) error {
	text := fmt.Sprintf("manifest %s is installed as %s: %s",
		q.Manifest, wording.List(formatNames(candidates), maxNames), advice)
	return &AmbiguousError{Candidates: candidates, text: text}
}

func (q Request) explainUnknownQualifier(records []state.Header) error {
	name := q.Manifest + "/" + *q.Qualifier
	known := sets.New(formatNames(records)...)
	if known.Has(name) {
		return fmt.Errorf("%s doesn't declare the environment %s", q.File.Path, *q.Qualifier)
	}
	for _, e := range q.File.Declared {
		known.Insert(q.Manifest + "/" + e.Name)
	}
	return fmt.Errorf("manifest %s has no environment or installation %q; known: %s",
		q.Manifest, *q.Qualifier, wording.ListOrNone(wording.Shorten(sets.List(known), maxNames)))
}

func formatNames(records []state.Header) []string {
	var names []string
	for _, h := range records {
		names = append(names, FormatName(h))
	}
	return names
}
