package runtime

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// applyReporter passes the acts of one apply to the timeline, the log and the verdict. It reports a change
// when the API server has accepted it, so a failed apply shows only the part that it has made.
type applyReporter struct {
	runtime *Runtime
	app     *app

	mu      sync.Mutex
	planned plannedActs
	// subject begins the lines of the timeline, such as "revision 2".
	subject string
	// counts has the number of writes for each operation. The timeline lists the first ones of each.
	counts map[report.ActVerb]int
	// remarks are the unmasked messages of the findings that aren't effects.
	remarks []string
}

func (r *Runtime) newApplyReporter(a *app) *applyReporter {
	return &applyReporter{runtime: r, app: a, subject: "uninstall", counts: map[report.ActVerb]int{}}
}

// begin takes the plan of a revision.
func (p *applyReporter) begin(ctx context.Context, revision int, planned *plan.Review) {
	masker := p.runtime.newMasker(p.runtime.view(p.app))
	shown, err := p.runtime.maskPlan(p.app, planned)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.subject = fmt.Sprintf("revision %d", revision)
	p.remarks = planned.Findings.Remarks().Messages()
	var immediate []report.Act
	p.planned, immediate = planActs(planned, shown, masker)
	if err != nil {
		failure := plan.Warning(plan.TypeApplication, "the changes can't be shown: %s", masker.Scrub(err.Error()))
		immediate = append(immediate, describeFinding(failure))
	}
	p.report(ctx, immediate)
}

// maskPlan returns nil except for a guest, since only its verdict shows values.
func (r *Runtime) maskPlan(a *app, p *plan.Review) (*planreport.Plan, error) {
	if !r.Guest {
		return nil, nil
	}
	r.keepSecrets(a)
	masker := r.Masker
	isInstallation := !slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Live != nil })
	isKept := false
	r.set(func() {
		masker = masker.WithSecrets(a.keptSecrets)
		a.isInstalledHere = a.isInstalledHere || isInstallation
		isKept = a.appliedVersion == "" && !a.isInstalledHere
	})
	if isKept { // its objects may have the secrets of an earlier process
		p = p.WithPlan(p.WithoutReplacedValues())
	}
	shown, err := debug.MaskPlan(p, debug.Hide{Masker: masker})
	if err != nil || !r.ShowsSecrets {
		return shown, err
	}
	masker.Show = true
	unmasked, err := debug.MaskPlan(p, debug.Hide{Masker: masker})
	if err != nil {
		return nil, err
	}
	shown.Objects = unmasked.Objects // the findings stay masked, because the timeline has them too
	return shown, nil
}

// keepSecrets stores the current secrets of a guest for its later plans. A kept instance may already have them,
// so a save that writes nothing counts too.
func (r *Runtime) keepSecrets(a *app) {
	if !r.Guest {
		return
	}
	current := r.newMasker(r.view(a)).Secrets()
	r.set(func() { a.keptSecrets = a.keptSecrets.With(current) })
}

// reportRenderWarning logs a masked warning of the rendering. A guest's verdict shows it too, since lint doesn't render
// with the values of hooks.
func (p *applyReporter) reportRenderWarning(ctx context.Context, text string) {
	p.runtime.Log.Warn("rendered", "application", p.app.name, "warning", text)
	if !p.runtime.Guest {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.report(ctx, []report.Act{describeFinding(plan.Warning(plan.TypeInput, "%s", text))})
}

// observe reports a write, if the plan has it.
func (p *applyReporter) observe(ctx context.Context, w cluster.Write) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.report(ctx, p.planned.take(w))
}

// observeUninstall reports a deletion of an uninstall, which announces no plan.
func (p *applyReporter) observeUninstall(ctx context.Context, w cluster.Write) {
	if !w.IsDeletion || strings.HasPrefix(w.Ref.Name, helm.SecretPrefix) {
		return
	}
	masker := p.runtime.newMasker(p.runtime.view(p.app))
	deleted := &planreport.Object{
		APIVersion: strings.TrimPrefix(w.Ref.Group+"/", "/"),
		Kind:       w.Ref.Kind,
		Namespace:  w.Ref.Namespace,
		Name:       masker.Scrub(w.Ref.Name),
		Op:         plan.OpDelete,
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.report(ctx, []report.Act{{Verb: report.ActVerb(plan.OpDelete), Target: masker.Scrub(w.Ref.Brief()), Object: deleted}})
}

// report needs the lock.
func (p *applyReporter) report(ctx context.Context, acts []report.Act) {
	for _, act := range acts {
		p.runtime.keepAct(p.app, act)
		switch act.Verb {
		case report.ActRestarted:
			p.runtime.logAct(ctx, p.app, "the apply", act)
			p.runtime.addToTimeline(p.app, "the apply %s %s", act.Verb, act.Target)
		case report.ActFound:
			p.listFinding(act)
		default:
			p.listWrite(act)
		}
	}
}

// listFinding skips restarts, which have an act of their own.
func (p *applyReporter) listFinding(act report.Act) {
	f := act.Finding
	switch {
	case f.IsPlainRestart:
	case f.Weight() == plan.SeverityWarning:
		p.runtime.addToTimeline(p.app, "%s: warning: %s", p.subject, act.Target)
	default:
		p.runtime.addToTimeline(p.app, "%s: note: %s", p.subject, act.Target)
	}
}

func (p *applyReporter) listWrite(act report.Act) {
	p.counts[act.Verb]++
	if p.counts[act.Verb] <= maxListed {
		change := strings.TrimSuffix(act.Target+": "+act.Content, ": ")
		p.runtime.addToTimeline(p.app, "%s: %s %s", p.subject, act.Verb, change)
	}
}

// hasListed reports whether a warning of the release is among the acts.
func (p *applyReporter) hasListed(warning string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Contains(p.remarks, warning)
}

// end counts the writes that the timeline hasn't listed.
func (p *applyReporter) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	unlisted := 0
	for _, count := range p.counts {
		unlisted += max(0, count-maxListed)
	}
	if unlisted > 0 {
		p.runtime.addToTimeline(p.app, "%s: %s", p.subject, wording.Count(unlisted, "more change"))
	}
}
