package plan

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// Readiness judges a live version of the object by its strategy and the wait rules. config may be
// nil.
func (o *Object) Readiness(live map[string]any, config *rules.Config) readiness.Verdict {
	var wait []rules.WaitRule
	if config != nil {
		wait = config.WaitRules
	}
	return readiness.Of(&unstructured.Unstructured{Object: live}, rules.ReadinessRules(o.Strategy, wait)...)
}

// WasReady reports whether an object existed and was ready when the plan was made.
func (p *Plan) WasReady(o *Object) bool {
	return o.Live != nil && o.Readiness(o.Live, p.Rules).State == readiness.Ready
}

// Unready is an unchanged object that isn't ready.
type Unready struct {
	Ref object.Ref
	// Failed is set if waiting won't make the object ready.
	Failed bool
	// Awaited is set if the run that wrote the object ended while waiting for it.
	Awaited bool
	// Reason comes from the readiness check. It may be empty.
	Reason string
}

// String names the object and the reason.
func (u Unready) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%s: %s", u.Ref, u.Reason), ": ")
}

// NotReady lists the unchanged objects that aren't ready. It skips objects with waiting turned off.
// It also skips objects that were read as metadata only, since they were ready when last seen or
// have no status.
func (p *Plan) NotReady() []Unready {
	var out []Unready
	for _, o := range p.Objects {
		if o.Op != OpNone || o.UID == "" || o.Strategy.NoWait || o.Strategy.Noop || o.HasOnlyMetadata() && !o.Awaited {
			continue
		}
		if v := o.Readiness(o.Live, p.Rules); v.State != readiness.Ready {
			out = append(out, Unready{Ref: o.Ref, Failed: v.State == readiness.Failed, Awaited: o.Awaited, Reason: o.Scrub(v.Describe())})
		}
	}
	return out
}

// HasOnlyMetadata reports whether Live has no content, usually because only its metadata was read.
func (o *Object) HasOnlyMetadata() bool {
	for key := range o.Live {
		if key != "apiVersion" && key != "kind" && key != "metadata" {
			return false
		}
	}
	return true
}
