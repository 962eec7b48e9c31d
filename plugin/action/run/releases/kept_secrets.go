package releases

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

const whyTakenBack = "it has stayed with a PVC"

// TakeBackSecrets gives the Secrets that have stayed with a PVC their live values in place of generated ones. It changes
// the objects of Results. Only a chart that generates values causes requests, and only for an installation or a new Secret.
func (s Set) TakeBackSecrets(ctx context.Context) error {
	for _, result := range s.Results {
		secrets := s.listNewSecrets(result)
		live := make([]map[string]any, len(secrets))
		err := cluster.ForEach(secrets, func(i int, o *object.Object) (err error) {
			live[i], err = s.Client.Lookup(ctx, "v1", "Secret", o.Namespace(), o.Name())
			if cluster.IsFailedRead(err) { // the plan reports a missing permission
				return fmt.Errorf("check whether %s has stayed with a PVC: %w", o.Ref(), err)
			}
			return nil
		})
		if err != nil {
			return err
		}
		for i, o := range secrets {
			if !plan.IsKeptFor(live[i], result.Manifest) {
				continue
			}
			write := SecretWrite{Manifest: result.Manifest, Ref: o.Ref(), Live: live[i], Desired: object.FoldStringData(o.Body)}
			findings, err := write.takeBack(ctx, o, result.SecretGenerators, whyTakenBack)
			if err != nil {
				return err
			}
			s.Remarks.Add(findings...)
		}
	}
	return nil
}

func (s Set) listNewSecrets(result builder.Result) (secrets []*object.Object) {
	rec := s.Records[result.Manifest]
	if rec == nil || !s.Selected[result.Manifest] || len(result.SecretGenerators) == 0 {
		return nil
	}
	for i, o := range result.Objects {
		entry, _ := rec.Find(o.Ref())
		if object.IsSecret(o.Body) && (entry.ContentHash == "" || !hasReleases(rec)) {
			secrets = append(secrets, &result.Objects[i])
		}
	}
	return secrets
}
