package printers

import (
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestNamesHaveAGroupOnlyWhereKindsShareAName(t *testing.T) {
	istio := object.Ref{Group: "networking.istio.io", Kind: "Gateway", Namespace: "shop", Name: "in"}
	standard := object.Ref{Group: "gateway.networking.k8s.io", Kind: "Gateway", Namespace: "shop", Name: "in"}
	issuer := object.Ref{Group: "cert-manager.io", Kind: "ClusterIssuer", Name: "acme"}
	for _, c := range []struct {
		ref    object.Ref
		beside []object.Ref
		want   string
	}{
		{object.Ref{Group: "apps", Kind: "Deployment", Namespace: "shop", Name: "web"}, nil, "Deployment shop/web"},
		{object.Ref{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Name: "view"}, nil, "ClusterRole view"},
		{object.Ref{Group: "serving.knative.dev", Kind: "Service", Namespace: "shop", Name: "web"}, nil, "Service.serving.knative.dev shop/web"},
		{istio, nil, "Gateway shop/in"},
		{istio, []object.Ref{istio, standard}, "Gateway.networking.istio.io shop/in"},
		{issuer, []object.Ref{issuer}, "ClusterIssuer acme"},
	} {
		names := Names{}.With(c.beside...)
		if got := names.Object(c.ref); got != c.want {
			t.Errorf("Object(%s) = %q, want %q", c.ref, got, c.want)
		}
		if got, want := names.Shorten("get "+c.ref.String()+": denied"), "get "+c.want+": denied"; got != want {
			t.Errorf("Shorten = %q, want %q", got, want)
		}
	}
}

func TestShortenLeavesOtherWords(t *testing.T) {
	for _, text := range []string{
		"Chart.yaml is missing", "Values.prod.yaml is empty", `Job.batch "migrate" is invalid`, "at <.Values.batch x>",
		"the kind Gateway.gateway.networking.k8s.io isn't served", "kubectl get deployment.apps/web",
		"Widget.a.example.com shop/w and Widget.b.example.com shop/w",
	} {
		if got := (Names{}).Shorten(text); got != text {
			t.Errorf("Shorten(%q) = %q", text, got)
		}
	}
}
