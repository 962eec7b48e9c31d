package deletion

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	boundClaim = `spec: {volumeName: v}`
	password   = `data: {password: b2xk}`
)

// newServer returns the fields of a workload that writes to the PVC data, and reads a Secret.
func newServer(secret string) string {
	return `spec: {template: {spec: {` + mountsData + `, containers: [{image: db, volumeMounts: [{name: v}], envFrom: [{secretRef: {name: ` + secret + `}}]}]}}}`
}

const mountsData = `volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]`

func markAsKept(secret *plan.Object, claims string) *plan.Object {
	(&unstructured.Unstructured{Object: secret.Live}).SetAnnotations(map[string]string{
		"tazuna.pepabo.com/kept-for":  "m",
		"tazuna.pepabo.com/kept-with": claims,
	})
	return secret
}

// checkManifest passes the objects of the manifest m through the gate.
func (w *testbed) checkManifest(gone []state.Key, objects ...*plan.Object) plan.KeptSecrets {
	var desired []object.Object
	for _, o := range objects {
		o.Manifest = "m"
		if !o.IsRemovedFromFiles() {
			desired = append(desired, o.Desired)
		}
	}
	p := &plan.Plan{Objects: objects, Manifests: []plan.Manifest{{Name: "m", Gone: gone}}}
	w.check(Policy{}, p, desired...)
	return p.Manifests[0].KeptSecrets
}

// summarize returns texts such as "kept db: data".
func summarize(kept plan.KeptSecrets) (lines []string) {
	add := func(verb string, secrets []plan.KeptSecret) {
		for _, secret := range secrets {
			line := verb + " " + secret.Ref.Name + ":"
			for _, claim := range secret.Claims {
				line += " " + claim.Name
			}
			lines = append(lines, line)
		}
	}
	add("kept", kept.Secrets)
	add("marked", kept.Desired)
	for _, ref := range kept.TakenBack {
		lines = append(lines, "unmarked "+ref.Name)
	}
	return lines
}

func TestSecretsFollowTheirVolumeAcrossRuns(t *testing.T) {
	const ownClaims = `spec: {replicas: 0, volumeClaimTemplates: [{metadata: {name: data}}]}`
	type objects = []*plan.Object
	secret := func(w *testbed) *plan.Object { return w.add("Secret/s", password) }
	desire := func(o *plan.Object) *plan.Object { return write(o, plan.OpNone) }
	server := func(w *testbed) *plan.Object { return w.add("Deployment/db", newServer("s")) }
	for name, test := range map[string]struct {
		arrange func(w *testbed, claim *plan.Object) objects
		want    []string
	}{
		"the workload leaves first": {want: []string{"marked s: data"}, arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{server(w), desire(secret(w)), desire(w.add("Secret/pull", "type: kubernetes.io/dockerconfigjson"))}
		}},
		"a second workload leaves": {want: []string{"marked s: data data-old-0"}, arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{server(w), desire(markAsKept(secret(w), "x/data-old-0,x/deleted"))}
		}},
		"another workload still uses the PVC": {arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{server(w), desire(secret(w)), desire(w.add("Deployment/backup", `spec: {template: {spec: {`+mountsData+`}}}`))}
		}},
		"the PVC still has no workload": {arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{desire(markAsKept(secret(w), "x/data"))}
		}},
		"the Secret leaves later": {want: []string{"kept s: data"}, arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{markAsKept(secret(w), "x/data")}
		}},
		"the workload returns": {want: []string{"unmarked s"}, arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{desire(server(w)), desire(markAsKept(secret(w), "x/data"))}
		}},
		"one of two workloads returns": {arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{desire(server(w)), desire(markAsKept(secret(w), "x/data,x/data-old-0"))}
		}},
		"a StatefulSet returns with fewer replicas": {want: []string{"unmarked s"}, arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{desire(w.add("StatefulSet/old", ownClaims)), desire(markAsKept(secret(w), "x/data-old-0"))}
		}},
		"the PVC was deleted": {want: []string{"unmarked s"}, arrange: func(w *testbed, _ *plan.Object) objects {
			return objects{desire(markAsKept(secret(w), "x/deleted"))}
		}},
		"a refused PVC": {want: []string{"kept s: data"}, arrange: func(w *testbed, claim *plan.Object) objects {
			claim.SetOp(plan.OpRefuse, "protected")
			return objects{claim, secret(w)}
		}},
		"a refused PVC of a desired workload": {arrange: func(w *testbed, claim *plan.Object) objects {
			claim.SetOp(plan.OpRefuse, "protected")
			return objects{claim, secret(w), desire(w.add("Deployment/db", newServer("other")))}
		}},
		"a deleted PVC": {arrange: func(w *testbed, claim *plan.Object) objects { return objects{claim, secret(w)} }},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t}
			w.add("PersistentVolumeClaim/data-old-0", boundClaim)
			claim := w.add("PersistentVolumeClaim/data", boundClaim)
			assert.Equal(t, test.want, summarize(w.checkManifest(nil, test.arrange(w, claim)...)))
		})
	}
}

func TestAClaimWithAKeepMarkKeepsTheSecrets(t *testing.T) {
	for policy, want := range map[string][]string{"keep": {"kept s: data"}, "": nil} {
		w := &testbed{t: t}
		claim := w.add("PersistentVolumeClaim/data", boundClaim)
		(&unstructured.Unstructured{Object: claim.Live}).SetAnnotations(map[string]string{"helm.sh/resource-policy": policy})
		assert.Equal(t, want, summarize(w.checkManifest([]state.Key{claim.Key}, w.add("Secret/s", password))))
	}
}
