package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxFruitlessEdits limits the attempts to find a value that changes an object.
const maxFruitlessEdits = 10

// TestRemovalOracle compares upgrades and rollbacks with a new installation of the same files. Each object has a plain
// version, and an edited one that differs in one field. One namespace starts with the plain versions, and another with
// the edited ones. Both upgrade to the other version, and then roll back. So each field is removed by an apply and by
// a rollback.
func TestRemovalOracle(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	plain := newRemoval(t, s)
	edited := newRemoval(t, s)
	edited.before, edited.after = edited.after, edited.before
	sides := []upgrade{plain, edited}

	for _, u := range sides {
		u.keepAccepted(t, u.before, sides)
	}
	installed := map[string]map[string]string{}
	for _, u := range sides {
		u.succeeds(t, "apply", "-f", u.list(t, u.before), "--manifest", u.namespace)
		installed[u.namespace] = u.readContents(t)
	}
	for _, u := range sides {
		u.keepAccepted(t, u.after, sides)
	}
	t.Logf("the server accepts both changes of %d of %d objects", len(plain.after), len(plain.objects))
	require.Greater(t, len(plain.after), len(plain.objects)*3/4)

	for i, u := range sides {
		files := []string{"-f", u.list(t, u.after), "--manifest", u.namespace}
		u.succeeds(t, append([]string{"apply", "--fail-on=-no-node"}, files...)...)
		u.compareContents(t, "the upgrade", installed[sides[1-i].namespace])
		assert.Zero(t, u.tazuna(t, append([]string{"diff", "--refresh"}, files...)...).code, "the next run would write again")
		u.succeeds(t, "rollback", u.namespace, "--to", "1", "--restore-secrets")
		u.succeeds(t, "rollback", u.namespace, "--to", "1", "--kind", "Job") // otherwise Jobs stay
		u.compareContents(t, "the rollback", installed[u.namespace])
		u.end(t)
	}
}

// newRemoval returns one object for each edit of each kind.
func newRemoval(t *testing.T, s site) upgrade {
	t.Helper()
	o := &oracle{sandbox: s.newSandbox(t, "removal")}
	o.group = o.namespace + ".example.com"
	o.kinds = slices.Concat(editedKinds(o.group), listDerivingKinds())
	// A rollback keeps definitions on purpose.
	o.kinds = slices.DeleteFunc(o.kinds, func(k editedKind) bool { return k.resource == customResourceDefinitions })
	o.define(t)
	u := upgrade{oracle: o, before: map[string]map[string]any{}, after: map[string]map[string]any{}}
	for _, kind := range o.kinds {
		for _, change := range kind.edits {
			subject := newSubject(kind, uint64(seed(t)*1000+len(o.objects)), o.namespace)
			plain := object.Copy(subject.body)
			for try := 0; try < maxFruitlessEdits && object.Equal(plain, subject.body); try++ {
				subject.edits = []string{change(subject.random, subject.body)}
			}
			o.objects = append(o.objects, subject)
			u.before[u.shared(subject.name)] = plain
			u.after[u.shared(subject.name)] = subject.body
		}
	}
	return u
}

// keepAccepted takes an object out of both namespaces if the server refuses to apply its body in this one.
func (u upgrade) keepAccepted(t *testing.T, bodies map[string]map[string]any, sides []upgrade) {
	t.Helper()
	for _, s := range u.objects {
		name := u.shared(s.name)
		s.body = bodies[name]
		if s.body == nil || u.takes(t, s) {
			continue
		}
		t.Logf("the server refuses %s: %q", name, s.edits)
		for _, side := range sides {
			delete(side.before, name)
			delete(side.after, name)
		}
	}
}

func (u upgrade) succeeds(t *testing.T, args ...string) {
	t.Helper()
	result := u.tazuna(t, append(args, "--yes", "--wait=false")...)
	_, failure, _ := strings.Cut(result.stderr, "error: ")
	require.Zero(t, result.code, "%s: %s", args[0], failure)
}

// jobUID is in the selector and the labels that the server gives a Job.
var jobUID = regexp.MustCompile(`controller-uid":"[^"]*"`)

// readContents returns the live objects as text, without the values that the server allocates or counts.
func (u upgrade) readContents(t *testing.T) map[string]string {
	t.Helper()
	contents := map[string]string{}
	for name, live := range u.live(t) {
		labels := live.GetLabels()
		annotations := live.GetAnnotations()
		delete(labels, partOf)
		delete(annotations, "deployment.kubernetes.io/revision")
		delete(annotations, "deprecated.daemonset.template.generation")
		delete(live.Object, "status")
		delete(live.Object, "metadata")
		if len(annotations) > 0 {
			live.SetAnnotations(annotations)
		}
		live.SetLabels(labels)
		contents[u.shared(name)] = u.shared(allocated.ReplaceAllString(jobUID.ReplaceAllString(encode(live.Object), ""), ""))
	}
	return contents
}

// compareContents skips the fields that the server is known to keep.
func (u upgrade) compareContents(t *testing.T, step string, installed map[string]string) {
	t.Helper()
	contents := u.readContents(t)
	for _, s := range u.objects {
		name := u.shared(s.name)
		if u.after[name] == nil || isKeptByTheServer(s) {
			continue
		}
		require.NotEmpty(t, installed[name], name)
		assert.Equal(t, installed[name], contents[name], "after %s, %s differs from a new installation: %q", step, name, s.edits)
	}
}
