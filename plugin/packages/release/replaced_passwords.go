package release

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// minPasswordBytes keeps a short value of a hook, such as "true", from being found in each password.
const minPasswordBytes = 6

// warnAboutPasswords is the rule that adds a warning for each Secret of a stage in which a hook or a template replaces a generated
// password, if a workload with a bound claim reads it. A hook may have changed the database too, so the upgrade goes on.
func (u *upgrade) warnAboutPasswords(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	for _, o := range d.Plan.Objects {
		if o.Live == nil || !o.Op.Writes() || !object.IsSecret(o.Desired.Body) {
			continue
		}
		desired := object.FoldStringData(o.Desired.Body)
		replaced := u.selectPasswords(desired, plan.ListReplacedKeys(o.Live, desired))
		replaced = slice.Reject(replaced, func(key string) bool {
			return object.AreSaltedHashes(fields.TextAt(o.Live, "data", key), fields.TextAt(desired, "data", key))
		})
		if len(replaced) == 0 {
			continue
		}
		reader, claim, err := u.findReaderWithData(ctx, o.Ref)
		if err != nil {
			return nil, err
		}
		if claim == "" {
			continue
		}
		author := "a hook"
		keys := slice.Filter(replaced, func(key string) bool { return u.isFromHook(fields.TextAt(desired, "data", key)) })
		if len(keys) == 0 {
			author = "a template"
			keys, err = u.selectGenerated(ctx, desired, replaced)
			if err != nil {
				return nil, err
			}
		}
		if len(keys) > 0 {
			decided = append(decided, planner.Remark(plan.Warning(failon.TypeGeneratedValue,
				"%s: %s replaces %s by a new value, but %s may need the old one for its data in PVC %s. Keep the live value: %s",
				o.Ref.Brief(), author, wording.List(keys, maxNamedObjects), reader.Brief(), claim, manual.PackagePasswords).About(o.Ref)))
		}
	}
	return decided, nil
}

// selectPasswords leaves out the certificates, and the private keys that are renewed with theirs.
func (u *upgrade) selectPasswords(desired map[string]any, keys []string) []string {
	if len(keys) == 0 {
		return nil
	}
	var certificates object.Certificates
	for _, secret := range indexSecrets(u.Objects, u.Hooks) {
		certificates.Add(secret)
	}
	return slice.Reject(keys, func(key string) bool { return certificates.Has(fields.TextAt(desired, "data", key)) })
}

// findReaderWithData returns a workload that reads a Secret, and its bound claim. claim is empty without one.
func (u *upgrade) findReaderWithData(ctx context.Context, secret object.Ref) (reader object.Ref, claim string, _ error) {
	for _, p := range u.arranged.parts {
		ref := p.object.Ref()
		if !kinds.FindWorkload(ref.GroupKind()).RollsOut || !slices.Contains(links.ListTargets(ref, p.object.Body, links.Link.IsContent), secret) {
			continue
		}
		for _, use := range kinds.ListClaimUses(ref, p.object.Body) {
			live, err := u.Cluster.Get(ctx, newCoreMapping(claimKind), u.Namespace, use.Name)
			if !apierrors.IsNotFound(err) && cluster.IsFailedRead(err) {
				return ref, "", fmt.Errorf("check whether a PVC has data: %w", err)
			}
			if apierrors.IsForbidden(err) || (err == nil && kinds.IsBound(live.Object)) {
				return ref, use.Name, nil
			}
		}
	}
	return object.Ref{}, "", nil
}

// isFromHook reports whether a value of a Secret, in base64, contains a text that a hook has put into the values.
func (u *upgrade) isFromHook(value string) bool {
	var steps []any
	decoded, err := base64.StdEncoding.DecodeString(value)
	if err != nil || json.Unmarshal(u.HookValues, &steps) != nil { // the server refuses such a value, or no hook has set any
		return false
	}
	isPart := func(text string) bool {
		return len(text) >= minPasswordBytes && (text == value || strings.Contains(string(decoded), text))
	}
	return slices.ContainsFunc(steps, func(step any) bool { return hasText(object.Field(step, "step", "value"), isPart) })
}

func hasText(value any, matches func(string) bool) bool {
	hasMatch := func(inner any) bool { return hasText(inner, matches) }
	switch v := value.(type) {
	case string:
		return matches(v)
	case []any:
		return slices.ContainsFunc(v, hasMatch)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(v)), hasMatch)
	}
	return false
}
