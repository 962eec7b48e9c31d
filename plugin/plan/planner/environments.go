package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Several environments may share a record. An entry belongs to the environments that have applied it.

// environmentsAfter returns the environments of an entry after the run has applied its object.
func (p Policy) environmentsAfter(e state.Entry) []string {
	if p.Environment == "" || slices.Contains(e.Environments, p.Environment) {
		return e.Environments
	}
	return slices.Sorted(slices.Values(append(slices.Clone(e.Environments), p.Environment)))
}

// otherEnvironments returns the environments of an entry besides that of the run. A run without an
// environment has no others.
func (p Policy) otherEnvironments(e state.Entry) []string {
	if p.Environment == "" {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.Environments), func(name string) bool { return name == p.Environment })
}

// leaveToOtherEnvironments takes the entries that other environments still have out of the removed
// ones. The run only removes its own environment from them.
func leaveToOtherEnvironments(d *draft) {
	d.removed = slices.DeleteFunc(d.removed, func(e *removedEntry) bool {
		others := d.planner.Policy.otherEnvironments(e.entry)
		if len(others) == 0 || e.movedTo != "" {
			return false
		}
		d.elsewhere = append(d.elsewhere, e)
		return true
	})
}

// releaseEntries plans to remove the run's environment from the entries that stay for others.
func releaseEntries(d *draft) {
	for _, e := range d.elsewhere {
		m, entry := d.manifest(e.manifest), e.entry
		m.HasOtherEnvironments = true
		entry.Environments = d.planner.Policy.otherEnvironments(entry)
		if len(entry.Environments) < len(e.entry.Environments) && !d.planner.selectsPart() {
			m.Released = append(m.Released, entry)
			m.Repair = cmp.Or(m.Repair, fmt.Sprintf("%s stays for environment %s", e.ref, strings.Join(entry.Environments, ", ")))
		}
	}
}

// explainEnvironmentDoubt returns why a removed entry may belong to another environment, or "".
// namespaces are those that the files mention.
func (p Policy) explainEnvironmentDoubt(e *removedEntry, namespaces map[string]bool) string {
	const advice = ". --change-namespace deletes it anyway"
	switch known := len(e.entry.Environments) > 0; {
	case p.ChangeNamespace:
	case known && p.Environment == "" && !p.Destroys:
		return "it belongs to environment " + strings.Join(e.entry.Environments, ", ") + ": use -e" + advice
	case !known && p.Environment != "" && (e.ref.Namespace == "" || !namespaces[e.ref.Namespace]):
		return "the record doesn't name its environment, and it is outside the namespaces of the files" + advice
	}
	return ""
}

// findMentionedNamespaces returns the namespaces of all objects in the files.
func findMentionedNamespaces(inputs []Input) map[string]bool {
	out := map[string]bool{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			out[o.Namespace()] = true
		}
		for _, name := range in.Namespaces {
			out[name] = true
		}
	}
	return out
}
