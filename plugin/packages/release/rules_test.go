package release

import (
	"context"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/ruletest"
)

// decideOperation returns the operation that a rule leaves for an object, or "" if it takes the object out.
func decideOperation(t *testing.T, o *plan.Object, rule planner.Rule) plan.Op {
	t.Helper()
	p, err := ruletest.Finish(t, plan.Plan{Objects: []*plan.Object{o}}, rule)
	require.NoError(t, err)
	if len(p.Objects) == 0 {
		return ""
	}
	return o.Op
}

func TestNelmAnnotationsChangeOperations(t *testing.T) {
	const recreates = nelm.DeletePolicyAnnotation + ": before-creation"
	id := identity{namespace: "shop", name: "web"}
	for name, c := range map[string]struct {
		annotations, owner string
		op, want           plan.Op
	}{
		"no annotation":         {"", "web", plan.OpUpdate, plan.OpUpdate},
		"skip-create":           {nelm.ResourcePolicyAnnotation + ": skip-create", "", plan.OpCreate, ""},
		"before-creation":       {recreates, "web", plan.OpNone, plan.OpReplace},
		"another release":       {recreates, "api", plan.OpRefuse, plan.OpRefuse},
		"skip-recreate":         {nelm.ResourcePolicyAnnotation + ": skip-recreate", "web", plan.OpReplace, plan.OpNone},
		"both policies at odds": {recreates + ", " + nelm.ResourcePolicyAnnotation + ": skip-recreate", "web", plan.OpUpdate, plan.OpNone},
	} {
		desired := fixture.Objects(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, annotations: {"+c.annotations+"}}}")[0]
		rules, err := nelm.Read(desired)
		require.NoError(t, err, name)
		o := &plan.Object{Ref: desired.Ref(), Op: c.op}
		if c.owner != "" {
			live := desired.DeepCopy().Unstructured()
			live.SetAnnotations(identity{namespace: "shop", name: c.owner}.marks())
			o.Live = live.Object
		}
		assert.Equal(t, c.want, decideOperation(t, o, nelmAnnotations{id, map[object.Ref]nelm.Rules{o.Ref: rules}}.decide), name)
	}
}

// oneClaim answers each read with its claim.
type oneClaim struct {
	Cluster
	claim object.Object
}

func (c oneClaim) Get(context.Context, cluster.Mapping, string, string) (*unstructured.Unstructured, error) {
	return c.claim.Unstructured(), nil
}

func TestKeepClaims(t *testing.T) {
	const bound = "spec: {volumeName: disk}, status: {phase: Bound}"
	for name, c := range map[string]struct {
		annotations, rest string
		isFinal, stays    bool
	}{
		"a bound PVC":                      {"", bound, false, true},
		"an unbound PVC":                   {"", "status: {phase: Pending}", false, false},
		"a deleted application":            {"", bound, true, false},
		"a deleted application, keep mark": {"helm.sh/resource-policy: keep", bound, true, true},
	} {
		claim := fixture.Objects(t, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, annotations: {"+c.annotations+"}}, "+c.rest+"}")[0]
		k := &claimKeeper{Service: &Service{Cluster: oneClaim{claim: claim}}, isFinal: c.isFinal, kept: sets.New[string](), dropped: sets.New[string]()}
		op := decideOperation(t, &plan.Object{Ref: claim.Ref(), Op: plan.OpDelete, Live: claim.Body}, k.keepClaims(&stage{}))
		assert.Equal(t, c.stays, op == "", name)
		assert.Equal(t, c.stays, k.kept.Has("data"), name)
	}
}

func TestDeletionsThatRestOnAGuessAreKept(t *testing.T) {
	for name, c := range map[string]struct {
		unknown  []string
		op, want plan.Op
	}{
		"every API has answered": {nil, plan.OpDelete, plan.OpDelete},
		"an API hasn't":          {[]string{"example.com/v1"}, plan.OpDelete, ""},
		"an update":              {[]string{"example.com/v1"}, plan.OpUpdate, plan.OpUpdate},
	} {
		u := &upgrade{Request: Request{UnknownAPIs: func() []string { return c.unknown }}}
		assert.Equal(t, c.want, decideOperation(t, &plan.Object{Op: c.op}, u.keepGuessed(&stage{})), name)
		assert.Equal(t, c.want == "", len(u.outcome.Warnings) > 0, name)
	}
}

func TestRecreatedObjectsNameTheirLostClaims(t *testing.T) {
	claim := fixture.Objects(t, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-0, namespace: shop, uid: c, "+
		"ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: s}]}, spec: {volumeName: disk}, status: {phase: Bound}}")[0]
	set := fixture.Objects(t, "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: shop, uid: s}, spec: {replicas: 1, "+
		"persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}, volumeClaimTemplates: [{metadata: {name: data}}]}}")[0]
	for isUnchecked, want := range map[bool][]string{true: {"data-db-0"}, false: nil} {
		o := &plan.Object{Ref: set.Ref(), Op: plan.OpReplace, Live: set.Body, UID: "s"}
		rule := findDependents(func(*plan.Object) bool { return isUnchecked })
		_, err := ruletest.Finish(t, plan.Plan{Objects: []*plan.Object{o}}, rule, claim, set)
		require.NoError(t, err)
		assert.ElementsMatch(t, want, o.NameLostClaims())
	}
}

func TestReplacedPasswordsOfAVolumeGetAWarning(t *testing.T) {
	const bound = "spec: {volumeName: disk}, status: {phase: Bound}"
	hash := func(salt string) string {
		return base64.StdEncoding.EncodeToString([]byte("$2a$10$" + strings.Repeat(salt, 53)))
	}
	secret := func(password string) object.Object {
		return fixture.Objects(t, "{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: shop}, data: {password: "+password+"}}")[0]
	}
	reader := fixture.Objects(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: db, namespace: shop}, spec: {template: {spec: {"+
		"containers: [{name: db, envFrom: [secretRef: {name: db}]}], volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}}}")[0]
	for name, c := range map[string]struct {
		// second is the password of another rendering.
		live, first, second, claim string
		remarks                    int
	}{
		"generated, for a bound PVC": {"b2xk", "bmV3", "dGhpcmQ=", bound, 1},
		"a salted hash":              {hash("a"), hash("b"), hash("c"), bound, 0},
		"a hash for a password":      {"b2xk", hash("b"), hash("c"), bound, 1},
		"generated, without data":    {"b2xk", "bmV3", "dGhpcmQ=", "status: {phase: Pending}", 0},
		"chosen by the user":         {"b2xk", "bmV3", "bmV3", bound, 0},
	} {
		claim := fixture.Objects(t, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, "+c.claim+"}")[0]
		u := &upgrade{
			Service:       &Service{Cluster: oneClaim{claim: claim}},
			arranged:      arranged{parts: []part{{object: reader}}},
			secondSecrets: map[string]map[string]any{"db": secret(c.second).Body},
		}
		desired := secret(c.first)
		o := &plan.Object{Ref: desired.Ref(), Op: plan.OpUpdate, Desired: desired, Live: secret(c.live).Body}
		p, err := ruletest.Finish(t, plan.Plan{Objects: []*plan.Object{o}}, u.warnAboutPasswords)
		require.NoError(t, err, name)
		assert.Len(t, p.Remarks, c.remarks, name)
	}
}
