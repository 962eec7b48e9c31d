package apply

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// classPollInterval is the time between two reads of a storage class that doesn't exist yet.
const classPollInterval = 5 * time.Second

// volumeClaims finds the PersistentVolumeClaims that the run must not wait for: their storage class
// binds a claim only when the first Pod uses it, and the run may have no such Pod. Each class
// is read once. A class that doesn't exist is read again, since a provisioner of the same run
// may create it.
type volumeClaims struct {
	run *run
	// atFirstUse maps each class that was read to whether it waits for the first Pod.
	atFirstUse map[string]bool
	waiting    map[string]map[*node]bool
}

func newVolumeClaims(r *run) *volumeClaims {
	return &volumeClaims{run: r, atFirstUse: map[string]bool{}, waiting: map[string]map[*node]bool{}}
}

// add registers a pending object. It ignores everything except claims with a storage class.
func (c *volumeClaims) add(n *node) {
	class := storageClassName(n)
	if class == "" || n.step == stepGone || c.waiting[class][n] {
		return
	}
	if c.waiting[class] == nil {
		c.waiting[class] = map[*node]bool{}
	}
	c.waiting[class][n] = true
	if _, known := c.atFirstUse[class]; known {
		c.endWaitsForConsumer(class)
	} else if len(c.waiting[class]) == 1 {
		c.readClass(class)
	}
}

func storageClassName(n *node) string {
	ref := n.planned.Ref
	if ref.GroupKind() != kinds.PersistentVolumeClaim || n.latest == nil {
		return ""
	}
	class, _, _ := unstructured.NestedString(n.latest.Object, "spec", "storageClassName")
	return class
}

// readClass reads a class outside the loop. After any error other than not found, the run waits for
// the claims.
func (c *volumeClaims) readClass(class string) {
	r := c.run
	go func() {
		u, err := r.exec.Client.Get(r.work, classMapping(), "", class)
		r.post(func() {
			if apierrors.IsNotFound(err) {
				r.schedule(classPollInterval, func() { c.readClassAgain(class) })
				return
			}
			c.atFirstUse[class] = err == nil && u.Object["volumeBindingMode"] == "WaitForFirstConsumer"
			c.endWaitsForConsumer(class)
		})
	}()
}

// readClassAgain reads a class again if the run still waits for one of its claims.
func (c *volumeClaims) readClassAgain(class string) {
	for n := range c.waiting[class] {
		if n.phase == phaseWaiting {
			c.readClass(class)
			return
		}
	}
	delete(c.waiting, class)
}

// endWaitsForConsumer ends the wait for the claims of a class that waits for the first Pod.
func (c *volumeClaims) endWaitsForConsumer(class string) {
	for n := range c.waiting[class] {
		if c.atFirstUse[class] && n.phase == phaseWaiting {
			c.run.becomeReady(n, readiness.Verdict{Note: "the claim is bound when the first Pod uses it"})
		}
	}
}

func classMapping() cluster.Mapping {
	return cluster.Mapping{
		GVR: schema.GroupVersionResource{Group: "storage.k8s.io", Version: "v1", Resource: "storageclasses"},
		GVK: schema.GroupVersionKind{Group: "storage.k8s.io", Version: "v1", Kind: "StorageClass"},
	}
}
