package run

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestOnlySomeWritesMayGrantARight(t *testing.T) {
	right := cluster.Permission{Verb: "patch", Resource: schema.GroupResource{Group: "batch", Resource: "cronjobs"}, Namespace: "shop", Name: "report"}
	user := cluster.User{Name: "system:serviceaccount:shop:ci", Groups: []string{"deployers"}}
	const rbac = "apiVersion: rbac.authorization.k8s.io/v1, "
	for text, want := range map[string]bool{
		"apiVersion: v1, kind: Namespace, metadata: {name: shop}":  true,
		"apiVersion: v1, kind: Namespace, metadata: {name: other}": false,

		rbac + "kind: Role, metadata: {namespace: shop}, rules: [{apiGroups: [batch], resources: ['*'], verbs: [patch]}]":  true,
		rbac + "kind: Role, metadata: {namespace: shop}, rules: [{apiGroups: [batch], resources: ['*'], verbs: [get]}]":    false,
		rbac + "kind: Role, metadata: {namespace: other}, rules: [{apiGroups: [batch], resources: ['*'], verbs: [patch]}]": false,
		rbac + "kind: ClusterRole, aggregationRule: {}":                                                                    true,

		rbac + "kind: RoleBinding, metadata: {namespace: shop}, subjects: [{kind: ServiceAccount, name: ci}]":  true,
		rbac + "kind: RoleBinding, metadata: {namespace: shop}, subjects: [{kind: ServiceAccount, name: web}]": false,
		rbac + "kind: ClusterRoleBinding, subjects: [{kind: Group, name: deployers}]":                          true,
	} {
		var body map[string]any
		require.NoError(t, yaml.Unmarshal([]byte("{"+text+"}"), &body))
		o := &plan.Object{Ref: object.RefOf(body), Desired: object.Object{Body: body}}
		assert.Equal(t, want, mayGrant(o, right, user), text)
	}
}
