package admission

import (
	"context"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Protection is an admission policy or webhook that reserves the objects of applications for a controller.
type Protection struct{ Name string }

// IsOurs reports whether the protection is one of Policies.
func (p Protection) IsOurs() bool {
	return slices.Contains([]string{PolicyHeritage, PolicyInstanceName, PolicyDeletion, PolicyScale}, p.Name)
}

// denier matches the API server's words for a refusal by admission.
var denier = regexp.MustCompile(`(?:ValidatingAdmissionPolicy '([^']+)' with binding '[^']+'|admission webhook "([^"]+)") denied`)

// ReadDenier returns the policy or webhook that a message names as the cause of a refusal. The name may be "".
func ReadDenier(message string) Protection {
	match := denier.FindStringSubmatch(message)
	if match == nil {
		return Protection{}
	}
	return Protection{Name: match[1] + match[2]}
}

// FindProtection returns the protection that refuses the user's writes to the objects of an instance, or nil.
// It compares two dry runs, so it also recognizes Deckhouse's policies, and ignores a policy about all Secrets.
// A dry run that fails for another reason proves nothing, and the first apply reports that reason.
func FindProtection(ctx context.Context, client *cluster.Client, namespace, instance string) (*Protection, error) {
	m, err := client.Mapping(ctx, kinds.Secret, "v1")
	if err != nil {
		return nil, err
	}
	tryCreate := func(prefix string, labels map[string]any) error {
		metadata := map[string]any{"namespace": namespace, "name": prefix + rand.String(8), "labels": labels}
		body := map[string]any{"apiVersion": "v1", "kind": "Secret", "metadata": metadata}
		_, err := client.Create(ctx, m, body, cluster.WriteOptions{DryRun: true})
		return err
	}
	refusal := tryCreate("d8a-"+instance+"-", map[string]any{api.LabelHeritage: api.HeritageDeckhouse})
	if refusal == nil {
		return nil, nil
	}
	found := ReadDenier(refusal.Error())
	if found.Name == "" {
		return nil, ctx.Err()
	}
	if found.IsOurs() || tryCreate("probe-", map[string]any{}) == nil {
		return &found, nil
	}
	return nil, ctx.Err()
}
