package wait

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// classPollInterval is the time between two reads of a storage class that doesn't exist yet.
const classPollInterval = 5 * time.Second

// classes has the storage classes that were requested, by name.
type classes map[string]readiness.Binding

// read asks for the class of a waiting claim, and ignores other objects. Each class is read once. A missing one is
// read again, since a provisioner of the same run may create it.
func (c classes) read(t *step, claim map[string]any) {
	name := readiness.FindDecidingClass(claim)
	_, isRequested := c[name]
	if name != "" && !isRequested {
		c[name] = readiness.NoClass
		t.request(ReadClass{Claim: claim})
	}
}

func (c classes) handle(t *step, found Class) {
	if found.Binding != readiness.NoClass {
		c[found.Name] = found.Binding
		judgeClaims(t, found.Name)
		return
	}
	t.after(classPollInterval, func(t *step) {
		delete(c, found.Name)
		judgeClaims(t, found.Name)
	})
}

func judgeClaims(t *step, class string) {
	for _, s := range t.list(waiting) {
		if !s.IsDeleted && readiness.FindDecidingClass(s.latest.Object) == class {
			t.handleVerdict(s, s.decide(s.latest, t.now))
		}
	}
}
