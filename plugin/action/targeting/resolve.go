package targeting

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Resolve returns the targets of a request. records are those of the manifest, sorted by environment. Those
// outside the request's RecordNamespace are never a target, but they count as candidates. Only Show may get no target
// or several.
func Resolve(q Request, records []state.Header) ([]Target, error) {
	if err := q.checkEmptyNames(records); err != nil {
		return nil, err
	}
	local := filter(records, func(h state.Header) bool { return h.RecordNamespace == q.RecordNamespace })
	installations := filter(local, q.isInstallation)

	var chosen state.Header
	var err error
	switch {
	case q.Former != nil:
		return q.describeAll([]state.Header{*q.Former}, installations), nil
	case q.Environment != "":
		chosen, _ = q.findByEnvironment(local, q.Environment) // the first apply creates it
	case q.Qualifier != nil:
		chosen, err = q.chooseByQualifier(local, installations)
	case q.Use == Show && len(local) > 0:
		return q.describeAll(q.selectToShow(local), installations), nil
	case len(installations) > 0:
		chosen, err = q.chooseInstallation(local, installations)
	default:
		chosen, err = q.chooseEnvironment(records)
	}
	if err != nil {
		return nil, err
	}
	if q.Use == Show {
		return q.describeAll(q.selectToShow([]state.Header{chosen}), installations), nil
	}
	if err := q.checkNamespace(chosen, installations); err != nil {
		return nil, err
	}
	if err := q.checkContext(chosen); err != nil && q.Use == Undo {
		return nil, err
	}
	return q.describeAll([]state.Header{chosen}, installations), nil
}

func (q Request) describeAll(chosen, installations []state.Header) []Target {
	var targets []Target
	for _, h := range chosen {
		targets = append(targets, q.Describe(h, installations...))
	}
	return targets
}

// checkEmptyNames keeps an unset variable from selecting another record for a deletion or a rollback.
func (q Request) checkEmptyNames(records []state.Header) error {
	hasEnvironments := len(q.File.Declared) > 0 ||
		slices.ContainsFunc(records, func(h state.Header) bool { return h.Qualifier != "" })
	switch {
	case q.Use != Undo:
		return nil
	case q.Qualifier != nil && *q.Qualifier == "":
		return fmt.Errorf("%s/ has an empty environment, which may be an unset variable: name the environment, or omit the slash",
			q.Manifest)
	case q.IsEnvironmentEmpty && hasEnvironments:
		return errors.New("-e is empty, which may be an unset variable: name the environment, or omit the flag")
	}
	return nil
}

// findByEnvironment returns the record of an environment, or else a new one.
func (q Request) findByEnvironment(records []state.Header, environment string) (h state.Header, exists bool) {
	i := slices.IndexFunc(records, func(h state.Header) bool { return h.Qualifier == environment })
	if i >= 0 {
		return records[i], true
	}
	return state.Header{Address: state.Address{Manifest: q.Manifest, Qualifier: environment, RecordNamespace: q.RecordNamespace}}, false
}

// chooseByQualifier reads the qualifier as an environment, or else as the namespace of an installation.
func (q Request) chooseByQualifier(records, installations []state.Header) (state.Header, error) {
	qualifier := *q.Qualifier
	h, exists := q.findByEnvironment(records, qualifier)
	// The templates of a file only know the environments that it declares.
	acceptsEnvironment := q.Use != Build || !q.File.DescribesProject
	if qualifier == "" || (exists && (acceptsEnvironment || q.isInstallation(h))) {
		return h, nil
	}
	found := findInNamespace(installations, qualifier)
	if len(found) == 1 {
		return found[0], nil
	}
	found = findInNamespace(installations, q.Namespace)
	if len(found) == 1 && q.Moves && q.Use == Build { // it has already moved
		return found[0], nil
	}
	switch {
	case q.Use == Build && qualifier == q.Namespace && !q.Moves:
		return q.newInstallation(records)
	case q.Use == Build && acceptsEnvironment && len(installations) == 0:
		return h, nil
	case q.Use == Single, q.Use != Build && len(records) == 0: // the command reports the missing record
		return h, nil
	}
	return h, q.explainUnknownQualifier(records)
}

// chooseEnvironment returns the only environment of a manifest, or a new record without one.
func (q Request) chooseEnvironment(records []state.Header) (state.Header, error) {
	if len(records) > 1 { // a few left-over objects are no environment
		records = filter(records, func(h state.Header) bool { return !h.IsUnclear || len(h.Namespaces) > 0 })
	}
	switch {
	case len(records) == 0:
		h, _ := q.findByEnvironment(nil, "")
		return h, nil
	case len(records) == 1 && records[0].RecordNamespace == q.RecordNamespace:
		return records[0], nil
	}
	return state.Header{}, q.listEnvironments(records)
}

// checkNamespace refuses a record that doesn't suit -n.
func (q Request) checkNamespace(h state.Header, installations []state.Header) error {
	if q.Namespace == "" || len(h.Namespaces) == 0 || slices.Contains(h.Namespaces, q.Namespace) {
		return nil
	}
	if q.Use == Undo || (q.Use == Single && q.meansOtherInstallation(h)) {
		return fmt.Errorf("manifest %s has no objects in namespace %s, only in %s: check -n, or select another manifest or environment",
			h.Address, q.Namespace, wording.List(h.Namespaces, maxNames))
	}
	if q.Built == nil || !q.Built.FollowsNamespace || !q.isInstallation(h) || findNamespace(h) == q.Namespace {
		return nil
	}
	if !q.Moves {
		return fmt.Errorf("installation %s isn't in namespace %s: omit -n, or use --change-namespace to move it",
			FormatName(h), q.Namespace)
	}
	others := findInNamespace(installations, q.Namespace)
	if len(others) > 0 {
		return fmt.Errorf("installation %s can't move to namespace %s, which has the installation %s",
			FormatName(h), q.Namespace, FormatName(others[0]))
	}
	return nil
}

// meansOtherInstallation reports whether only -n names the installation, and h was applied with another one.
func (q Request) meansOtherInstallation(h state.Header) bool {
	return q.Qualifier == nil && q.Environment == "" && q.isInstallation(h) && !q.mayRepeatFlag(h)
}

func filter(all []state.Header, keeps func(state.Header) bool) []state.Header {
	return slice.Filter(all, keeps)
}
