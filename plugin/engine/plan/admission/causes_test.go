package admission

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// newChange returns an update of the spec, or a creation if the text begins with +.
func newChange(t *testing.T, text string) *plan.Object {
	t.Helper()
	text, isNew := strings.CutPrefix(text, "+")
	words := strings.SplitN(text+" ", " ", 4)
	namespace, name, _ := strings.Cut(words[2], "/")
	desired := fixture.Objects(t, fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {namespace: %q, name: %s}, %s}",
		words[0], words[1], namespace, name, words[3]))[0]
	if isNew {
		return &plan.Object{Ref: desired.Ref(), Desired: desired, Op: plan.OpCreate}
	}
	return &plan.Object{Ref: desired.Ref(), Desired: desired, Op: plan.OpUpdate, Live: desired.Body, Differences: []plan.Difference{{Path: ".spec.x"}}}
}

// liveObjects answers each Get and each list with the same object.
type liveObjects struct{ got, listed map[string]any }

func (l liveObjects) Get(context.Context, object.Ref) (map[string]any, error) { return l.got, nil }

func (l liveObjects) ListKind(context.Context, schema.GroupKind, string) ([]*unstructured.Unstructured, error) {
	if l.listed == nil {
		return nil, forbid("the user cannot list them")
	}
	return []*unstructured.Unstructured{{Object: l.listed}}, nil
}

func forbid(text string) error {
	return apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "web", errors.New(text))
}

func invalidate(texts ...string) error {
	var all field.ErrorList
	for _, text := range texts {
		all = append(all, field.Invalid(field.NewPath("spec"), 1, text))
	}
	return apierrors.NewInvalid(kinds.Service, "web", all)
}

func TestRefusalMayDependOnAnotherChange(t *testing.T) {
	const (
		service    = "v1 Service x/web"
		workload   = "apps/v1 Deployment x/web spec: {template: {spec: {volumes: [{configMap: {name: web}}]}}}"
		ingress    = "networking.k8s.io/v1 Ingress x/web spec: {ingressClassName: edge, tls: [{secretName: tls}]}"
		claim      = "v1 PersistentVolumeClaim x/web spec: {storageClassName: fast}"
		definition = "apiextensions.k8s.io/v1 CustomResourceDefinition /things.a.b spec: {group: a.b, names: {kind: Thing}}"
		webhooks   = "admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration /w webhooks: "
	)
	full := forbid("exceeded quota: ports, requested: 1")
	denied := forbid(`admission webhook "check.a.b" denied the request: x/web is blocked by rule-7`)
	byPolicy := forbid("ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no")
	policy := newChange(t, "v1 Policy /p spec: {paramKind: {apiVersion: v1, kind: ConfigMap}, paramRef: {name: limits}}")
	read := liveObjects{got: policy.Live}
	for name, c := range map[string]struct {
		refused string
		err     error
		other   string
		isCause bool
	}{
		"raised quota":           {service, full, "v1 ResourceQuota x/ports", true},
		"another quota":          {service, full, "v1 ResourceQuota x/cpu", false},
		"quota elsewhere":        {service, full, "v1 ResourceQuota z/ports", false},
		"freed room":             {service, full, "v1 Service x/api", true},
		"limits":                 {claim, forbid("maximum storage usage per PersistentVolumeClaim is 1Gi"), "v1 LimitRange x/l", true},
		"storage class":          {claim, forbid("it must support resize"), "storage.k8s.io/v1 StorageClass /fast", true},
		"new Secret":             {ingress, denied, "+v1 Secret x/tls", true},
		"new class":              {ingress, denied, "+networking.k8s.io/v1 IngressClass /edge", true},
		"unrelated Secret":       {ingress, denied, "+v1 Secret x/other", false},
		"settings of a workload": {workload, denied, "+v1 ConfigMap x/web", false},
		"an ordinary word":       {workload, denied, "v1 ConfigMap x/request", false},
		"named Secret":           {workload, forbid("secret key not found"), "+v1 Secret x/key", true},
		"named rule":             {workload, denied, "a.b/v1 Rule /rule-7", true},
		"its webhook":            {workload, denied, webhooks + "[{name: check.a.b}]", true},
		"another webhook":        {workload, denied, webhooks + "[{name: other.a.b}]", false},
		"parameter":              {workload, byPolicy, "v1 ConfigMap x/limits", true},
		"no parameter":           {workload, byPolicy, "v1 ConfigMap x/web", false},
		"its definition":         {"a.b/v1 Thing x/web", invalidate("too large"), definition, true},
		"invalid by itself":      {workload, invalidate("ports"), "v1 ResourceQuota x/ports", false},
		"invalid beside limits":  {workload, invalidate("too large"), "v1 LimitRange x/l", false},
		"failed request":         {ingress, errors.New("timeout"), "+v1 Secret x/tls", false},
	} {
		t.Run(name, func(t *testing.T) {
			refused := newChange(t, c.refused)
			causes, _ := Refusal{refused, c.err}.FindCauses(t.Context(), []*plan.Object{refused, newChange(t, c.other)}, read)
			assert.Equal(t, c.isCause, len(causes) > 0)
		})
	}
}

func TestOnlyACollisionMakesACurrentHolderGoFirst(t *testing.T) {
	const taken = "provided port is already allocated"
	for err, want := range map[error]bool{
		invalidate(taken):                     true,
		invalidate(taken, "unknown protocol"): false,
		forbid("this host is defined twice"):  true,
		forbid("see ingress x/old"):           true,
		forbid("the label team is required"):  false,
		forbid("each host needs TLS"):         false,
		forbid("Ingress/old/new is blocked"):  false,
		forbid("x/old-2 is blocked"):          false,
		errors.New("already timed out"):       false,
	} {
		assert.Equal(t, want, Refusal{Err: err}.IsCollisionWith(object.Ref{Namespace: "x", Name: "old"}), err)
	}
}

func TestNewLabelsOfAWebhookExcuseNoInvalidObject(t *testing.T) {
	refusal := Refusal{newChange(t, "v1 Service x/web"), invalidate("too large")}
	webhook := newChange(t, "admissionregistration.k8s.io/v1 MutatingWebhookConfiguration /w webhooks: [{rules: [{resources: ['*']}]}]")
	for path, want := range map[string]int{".metadata.labels.version": 0, `.webhooks[name="a"].rules`: 1} {
		webhook.Differences[0].Path = path
		causes, err := refusal.FindCauses(t.Context(), []*plan.Object{webhook}, nil)
		require.NoError(t, err)
		assert.Len(t, causes, want, path)
	}
}

func TestServerOfAWebhookOutsideTheFilesMayCureItsDenial(t *testing.T) {
	live := liveObjects{
		got: newChange(t, "v1 Service x/check spec: {selector: {app: check}}").Live,
		listed: newChange(t, "admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration /w "+
			"webhooks: [{name: check.a.b, clientConfig: {service: {namespace: x, name: check}}}]").Live,
	}
	server := newChange(t, "apps/v1 Deployment x/check spec: {template: {metadata: {labels: {app: check}}, spec: {volumes: [{configMap: {name: rules}}]}}}")
	settings := newChange(t, "v1 ConfigMap x/rules")
	objects := []*plan.Object{server, settings, newChange(t, "apps/v1 Deployment x/web"), newChange(t, "v1 ConfigMap x/web")}
	for webhook, want := range map[string][]*plan.Object{"check.a.b": {server, settings}, "other.a.b": nil} {
		refusal := Refusal{newChange(t, "a.b/v1 Thing x/web"), forbid(`admission webhook "` + webhook + `" denied the request: it cannot be`)}
		causes, err := refusal.FindCauses(t.Context(), objects, live)
		require.NoError(t, err)
		assert.ElementsMatch(t, want, causes, webhook)
	}
}

func TestFailedListOnlyMattersForAWebhookOutsideTheFiles(t *testing.T) {
	objects := []*plan.Object{newChange(t, "admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration /w webhooks: [{name: own.a.b}]")}
	for message, isUnknown := range map[string]bool{
		`admission webhook "other.a.b" denied the request`: true,
		`admission webhook "own.a.b" denied the request`:   false,
		"exceeded quota": false,
	} {
		_, err := Refusal{newChange(t, "v1 Service x/web"), forbid(message)}.FindCauses(t.Context(), objects, liveObjects{})
		assert.Equal(t, isUnknown, err != nil, message)
	}
}
