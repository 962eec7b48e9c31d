package effects

import (
	"strings"
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestReplicasOnOneClaim(t *testing.T) {
	const (
		scaled = "warning Deployment n/web gets more replicas, which all write to the ReadWriteOnce PVC data. " +
			secondWriterOutcomes + ". Keep one replica. " + secondWriterConsent
		created = "info Deployment n/web has 2 replicas, which all write to the ReadWriteOnce PVC data. " +
			secondWriterOutcomes + ". Use one replica. " + secondWriterConsent
		autoscaled = "Deployment n/web may get more replicas from HorizontalPodAutoscaler h, which all write to the ReadWriteOnce PVC data. " +
			secondWriterOutcomes + ". Keep one replica. " + secondWriterConsent
		autoscaler = "HorizontalPodAutoscaler h spec: {scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: 4}\n"
	)
	writer := func(replicas string) string {
		return strings.Replace(newWriter(""), "replicas: 1", "replicas: "+replicas, 1)
	}
	scale := func(from, to string, want ...string) scenario {
		return scenario{files: writer(from) + dataClaim, edits: texts("replicas: "+from, "replicas: "+to), want: want}
	}
	byHand := func(s scenario) scenario {
		s.editPlan = func(p *plan.Plan) {
			for _, o := range p.Objects {
				for i := range o.Differences {
					o.Differences[i].Verdict = plan.VerdictDrift
				}
			}
		}
		return s
	}
	accepting := strings.Replace(writer("2"), "web spec", "web meta: {annotations: {tazuna.pepabo.com/accept-effect: second-writer}}, spec", 1)
	checkScenarios(t, "second-writer", map[string]scenario{
		"1 to 2":                 scale("1", "2", scaled),
		"0 to 2":                 scale("0", "2", scaled),
		"0 by hand, back to 2":   byHand(scale("0", "2")),
		"1 by hand, back to 2":   byHand(scale("1", "2", scaled)),
		"0 to 1":                 scale("0", "1"),
		"2 to 3":                 scale("2", "3"),
		"new with 1":             {added: writer("1") + dataClaim},
		"new autoscaler":         {files: writer("1") + dataClaim, added: autoscaler, want: texts("warning " + autoscaled)},
		"new with an autoscaler": {added: autoscaler + writer("1") + dataClaim, want: texts("info " + autoscaled)},
		"autoscaler gets more":   {files: strings.Replace(autoscaler, "4", "1", 1) + writer("1") + dataClaim, edits: texts("maxReplicas: 1", "maxReplicas: 4"), want: texts("warning " + autoscaled)},
		"autoscaler had several": {files: autoscaler + writer("1") + dataClaim, edits: texts("maxReplicas: 4", "maxReplicas: 5")},
		"autoscaler for one":     {files: writer("1") + dataClaim, added: strings.Replace(autoscaler, "4", "1", 1)},
		"autoscaler for several": {files: writer("2") + dataClaim, added: autoscaler},
		"new with 2":             {added: writer("2") + dataClaim, want: texts(created)},
		"new with 2, Recreate":   {added: strings.Replace(writer("2"), "strategy: {}", "strategy: {type: Recreate}", 1) + dataClaim, want: texts(created)},
		"new with 2, accepted":   {added: accepting + dataClaim},
		"new with 2, many nodes": {added: writer("2") + strings.Replace(dataClaim, "Once", "Many", 1)},
	})
}
