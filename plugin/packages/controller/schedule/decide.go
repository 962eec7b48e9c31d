package schedule

import (
	"cmp"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// Ruling is the result of a rule for a node.
type Ruling string

// The rulings. An empty ruling means that a rule doesn't decide.
const (
	Enable  Ruling = "enable"
	Disable Ruling = "disable"
	Forbid  Ruling = "forbid"
)

// Reasons of decisions.
const (
	ReasonBootstrap       = "RequirementsBootstrap"
	ReasonKubernetes      = "RequirementsKubernetes"
	ReasonDeckhouse       = "RequirementsDeckhouse"
	ReasonNotEnabled      = "DependencyNotEnabled"
	ReasonVersionMismatch = "DependencyVersionMismatch"
	ReasonAnyOf           = "AnyOfNotSatisfied"
	ReasonNoneOf          = "NoneOfViolated"
	ReasonModule          = "ModuleNotReady"
)

// Decision says whether a node may run.
type Decision struct {
	Kind Ruling `json:"kind"`
	// Reason is a single word. Message names the requirement, the expected value and the
	// actual one. Both are empty if all requirements are met.
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// Unchecked means that a fact is unknown. A new application then waits, and an installed one
	// keeps running.
	Unchecked bool `json:"unchecked,omitempty"`
}

// Enabled reports whether the node may run.
func (d Decision) Enabled() bool { return d.Kind == Enable }

// forInstalled returns the decision for a node that is installed. Only a known fact stops it.
func (d Decision) forInstalled() Decision {
	if d.Unchecked {
		d.Kind = Enable
		d.Message = "not checked: " + d.Message
	}
	return d
}

// Fold combines the decisions of all rules. The first Forbid wins, and one with known facts wins
// over an unchecked one. Otherwise the last decision with a verdict counts.
func Fold(all ...Decision) Decision {
	var last, unchecked Decision
	for _, d := range all {
		switch {
		case d.Unchecked:
			unchecked = cmp.Or(unchecked, d)
		case d.Kind == Forbid:
			return d
		case d.Kind != "":
			last = d
		}
	}
	if last.Kind == Disable {
		return last
	}
	return cmp.Or(unchecked, last)
}

// Decide checks the requirements of an application against the cluster and its enabled
// modules. modules maps names to versions. Admission uses it too.
func Decide(r bundle.Requirements, f ClusterInfo, modules map[string]string) Decision {
	return Fold(append([]Decision{{Kind: Enable}, checkBootstrap(f)}, checkRequirements(r, f, modules)...)...)
}

func checkBootstrap(f ClusterInfo) Decision {
	if f.Bootstrapped {
		return Decision{}
	}
	return Decision{
		Kind:      Forbid,
		Reason:    ReasonBootstrap,
		Message:   "the cluster bootstrap is not complete yet",
		Unchecked: true,
	}
}

// checkRequirements returns the decisions of the rules for package.yaml.
func checkRequirements(r bundle.Requirements, f ClusterInfo, modules map[string]string) []Decision {
	clusterInfo := bundle.ClusterInfo{Kubernetes: f.Kubernetes, Deckhouse: f.Deckhouse, Modules: modules}
	rule := func(reason string, part bundle.Requirements) Decision {
		return decideOnUnmet(reason, part.Unmet(clusterInfo))
	}
	all := []Decision{
		rule(ReasonKubernetes, bundle.Requirements{Kubernetes: r.Kubernetes}),
		rule(ReasonDeckhouse, bundle.Requirements{Deckhouse: r.Deckhouse}),
	}
	for _, m := range r.Mandatory {
		if _, enabled := modules[m.Name]; !enabled {
			all = append(all, notEnabled(m))
			continue
		}
		all = append(all, rule(ReasonVersionMismatch, bundle.Requirements{Mandatory: []bundle.ModuleRequirement{m}}))
	}
	return append(
		all,
		rule(ReasonVersionMismatch, bundle.Requirements{Conditional: r.Conditional}),
		rule(ReasonAnyOf, bundle.Requirements{AnyOf: r.AnyOf}),
		rule(ReasonNoneOf, bundle.Requirements{NoneOf: r.NoneOf}),
	)
}

func notEnabled(m bundle.ModuleRequirement) Decision {
	message := fmt.Sprintf("dependency '%s' not enabled", m.Name)
	if !m.Constraint.IsZero() {
		message += fmt.Sprintf(" (wanted %s)", m.Constraint)
	}
	return Decision{Kind: Forbid, Reason: ReasonNotEnabled, Message: message}
}

func decideOnUnmet(reason string, all []bundle.Unmet) Decision {
	var each []Decision
	for _, u := range all {
		each = append(each, Decision{Kind: Forbid, Reason: reason, Message: u.String(), Unchecked: u.Unchecked})
	}
	return Fold(each...)
}
