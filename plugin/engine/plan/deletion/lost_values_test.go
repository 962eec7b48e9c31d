package deletion

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestARenameKeepsTheValuesThatItWouldLose(t *testing.T) {
	const generated = `data: {password: bmV3}`
	for name, test := range map[string]struct {
		old, next, nextData string
		isKept              bool
	}{
		"a new password":          {old: "a", next: "b", nextData: generated, isKept: true},
		"the same password":       {old: "a", next: "b", nextData: password},
		"the same as stringData":  {old: "a", next: "b", nextData: `stringData: {PASSWORD: old, more: x}`},
		"a Secret of an operator": {old: "a", next: "b", isKept: true},
		"an edit with kustomize":  {old: "a-7hk2m9bt4c", next: "b-g5f8d6c2kk", nextData: generated},
		"a move to kustomize":     {old: "a", next: "b-g5f8d6c2kk", nextData: generated, isKept: true},
		"a move from kustomize":   {old: "a-7hk2m9bt4c", next: "b", nextData: generated, isKept: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t}
			w.add("PersistentVolumeClaim/data", boundClaim)
			objects := []*plan.Object{
				w.add("Deployment/old", newServer(test.old)),
				w.add("Secret/"+test.old, password),
				w.add("Secret/unread", `data: {token: eA1=}`),
				write(w.add("Deployment/new", newServer(test.next)), plan.OpNone),
			}
			if test.nextData != "" {
				objects = append(objects, write(w.add("Secret/"+test.next, test.nextData), plan.OpNone))
			}
			kept := w.checkManifest(nil, objects...)
			if !test.isKept {
				assert.Empty(t, summarize(kept))
				return
			}
			assert.Equal(t, []string{"kept " + test.old + ": data"}, summarize(kept))
			assert.Contains(t, kept.Note.Message, "delete secret/"+test.old)
			assert.NotContains(t, kept.Note.Message, "pvc/", "the new workload uses it")
		})
	}
}

func TestAWorkloadKeepsTheSecretThatItStopsReading(t *testing.T) {
	const generated = `data: {password: bmV3}`
	for name, test := range map[string]struct {
		claim, old, next, nextData string
		want                       []string
	}{
		"a new password":         {claim: boundClaim, old: "a", next: "b", nextData: generated, want: []string{"kept a: data"}},
		"a Secret of the user":   {claim: boundClaim, old: "a", next: "b", want: []string{"kept a: data"}},
		"the same password":      {claim: boundClaim, old: "a", next: "b", nextData: password},
		"a PVC without data":     {claim: claimSpec, old: "a", next: "b", nextData: generated},
		"an edit with kustomize": {claim: boundClaim, old: "a-7hk2m9bt4c", next: "b-g5f8d6c2kk", nextData: generated},
		"it is still read":       {claim: boundClaim, old: "a", next: "a"},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t}
			w.add("PersistentVolumeClaim/data", test.claim)
			server := write(w.add("Deployment/db", newServer(test.old)), plan.OpUpdate)
			server.Desired.Body = (&testbed{t: t}).add("Deployment/db", newServer(test.next)).Live
			server.Request.Send = server.Desired.Body
			objects := []*plan.Object{server, w.add("Secret/"+test.old, password), w.add("Secret/unread", `data: {token: eA1=}`)}
			if test.nextData != "" {
				objects = append(objects, write(w.add("Secret/"+test.next, test.nextData), plan.OpNone))
			}
			assert.Equal(t, test.want, summarize(w.checkManifest(nil, objects...)))
		})
	}
}
