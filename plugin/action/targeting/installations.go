package targeting

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// IsSettledBy reports whether the first installation is the target, whatever other records exist. The caller
// then needn't list them. The answer may change when the manifest is built.
func (q Request) IsSettledBy(first state.Header) bool {
	switch {
	case q.Use != Build || q.Environment != "" || q.Qualifier != nil || q.Moves:
		return false
	case q.Built == nil:
		return q.Namespace == "" || q.Namespace == first.DefaultNamespace || q.Namespace == findNamespace(first)
	case q.Built.FollowsNamespace:
		return findNamespace(first) == cmp.Or(q.Namespace, q.ContextNamespace)
	}
	return (len(q.Built.Namespaces) == 0 && len(first.Namespaces) == 0) || q.sharesNamespace(first)
}

// chooseInstallation selects by the namespace of -n, of the files or of the context.
func (q Request) chooseInstallation(records, installations []state.Header) (state.Header, error) {
	first := installations[0]
	isAlone := len(installations) == 1
	if q.Moves && q.Use == Build {
		if isAlone {
			return first, nil
		}
		return first, q.listInstallations(installations, "--change-namespace needs the one to move as an argument")
	}
	found := q.findMatches(installations)
	choosesNamespace := q.Use == Build && q.Namespace != "" && q.mayFollowNamespace()
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return first, q.listInstallations(found, "name one of them as an argument")
	case choosesNamespace && (!isAlone || first.Qualifier != "" || len(first.Namespaces) > 0):
		return q.newInstallation(records)
	case isAlone && first.Qualifier == "": // a further one isn't assumed: the user may mean the one that was just destroyed
		return first, nil
	case q.Namespace != "":
		return first, q.listInstallations(installations, "none is in namespace "+q.Namespace)
	}
	return first, q.listInstallations(installations, "use -n, or name one of them as an argument")
}

func (q Request) findMatches(installations []state.Header) []state.Header {
	if !q.mayFollowNamespace() {
		found := filter(installations, q.sharesNamespace)
		if len(found) == 1 {
			return found
		}
	}
	found := findInNamespace(installations, cmp.Or(q.Namespace, q.ContextNamespace))
	if len(found) > 0 || q.Namespace == "" {
		return found
	}
	return filter(installations, func(h state.Header) bool {
		mayIgnoreFlag := q.Use == Build && q.Built == nil && h.DefaultNamespace == q.Namespace
		return mayIgnoreFlag || slices.Contains(h.Namespaces, q.Namespace)
	})
}

func findInNamespace(installations []state.Header, namespace string) []state.Header {
	return filter(installations, func(h state.Header) bool { return namespace != "" && findNamespace(h) == namespace })
}

func (q Request) sharesNamespace(h state.Header) bool {
	return sets.New(h.Namespaces...).HasAny(q.Built.Namespaces...)
}

// newInstallation returns the record for a further installation in the namespace of -n.
func (q Request) newInstallation(records []state.Header) (state.Header, error) {
	environment := q.findEnvironmentInNamespace(records)
	if environment != "" && q.Built != nil {
		return state.Header{}, fmt.Errorf("-n %s would install manifest %s beside its environment %s: use -e %[3]s, or another manifest name",
			q.Namespace, q.Manifest, environment)
	}
	h, isTaken := q.findByEnvironment(records, q.Namespace)
	for n := 2; isTaken; n++ { // another installation has moved away, or was renamed
		h, isTaken = q.findByEnvironment(records, q.Namespace+"-"+strconv.Itoa(n))
	}
	h.IsInstallation = true
	return h, nil
}

// findEnvironmentInNamespace returns an environment that a new installation would collide with, or "".
func (q Request) findEnvironmentInNamespace(records []state.Header) string {
	if q.isDeclared(q.Namespace) {
		return q.Namespace
	}
	for _, e := range q.File.Declared {
		if e.Namespace == q.Namespace {
			return e.Name
		}
	}
	for _, h := range records {
		if !q.isInstallation(h) && (h.Qualifier == q.Namespace || findNamespace(h) == q.Namespace) {
			return h.Qualifier
		}
	}
	return ""
}

// IsOfOtherInstallation reports whether the project of h is installed several times, and -n or the context selects
// an installation that h doesn't belong to. all has the records of every manifest.
func (q Request) IsOfOtherInstallation(h state.Header, all []state.Header) bool {
	namespace := cmp.Or(q.Namespace, q.ContextNamespace)
	if q.Qualifier != nil {
		namespace = *q.Qualifier
	}
	usesNamespace := h.DefaultNamespace == namespace || slices.Contains(h.Namespaces, namespace)
	if q.Environment != "" || !q.isInstallation(h) || usesNamespace {
		return false
	}
	project := filter(all, func(other state.Header) bool { return other.Project == h.Project && q.isInstallation(other) })
	selected := findInNamespace(project, namespace)
	if len(selected) == 0 {
		return false
	}
	hasFirst := slices.ContainsFunc(selected, func(own state.Header) bool { return own.Qualifier == "" })
	if h.Qualifier != "" || !hasFirst {
		return true
	}
	// One installation may span both namespaces, unless a manifest is installed in each.
	return slices.ContainsFunc(findInNamespace(project, h.DefaultNamespace), func(other state.Header) bool {
		return slices.ContainsFunc(selected, func(own state.Header) bool { return own.Manifest == other.Manifest })
	})
}
