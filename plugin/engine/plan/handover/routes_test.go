package handover_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// newPaths returns an Ingress for one host, with rules such as "/api=web".
func newPaths(name string, rules ...string) string {
	var paths []string
	for _, rule := range rules {
		prefix, service, _ := strings.Cut(rule, "=")
		paths = append(paths, fmt.Sprintf("{path: '%s', backend: {service: {name: %s}}}", prefix, service))
	}
	return newObject("networking.k8s.io/v1", "Ingress", name, "spec: {rules: [{host: h, http: {paths: ["+strings.Join(paths, ", ")+"]}}]}")
}

func newApp(name string) string { return newDeployment(name) + newService(name, name, "") }

func listWaitsForB(name string) []string {
	return lines(name+" after Service b is written", name+" after Deployment b is ready")
}

func TestTrafficIsFollowedAcrossObjects(t *testing.T) {
	change := func(before, after string, want ...string) scenario {
		return scenario{before: newApp("a") + before, after: newApp("a") + newApp("b") + after, others: newPod("a", "a", ""), want: want}
	}
	root := newPaths("i", "/=a")
	shop := newPaths("i", "/shop=a")
	both := newPaths("i", "/shop=a", "/api=a")
	takes := listWaitsForB("Ingress j")
	const givesLast = "Ingress i after Ingress j is written"
	unpruned := change(root, newPaths("j", "/=b"), takes...)
	unpruned.adjust = keep("")
	outside := change("", newPaths("j", "/=b"), takes...)
	outside.adjust = func(_ *plan.Plan, p *handover.Planner) {
		p.OtherRoutes = append(p.OtherRoutes, fixture.Objects(t, root)[0].Unstructured())
	}
	checkScenarios(t, map[string]scenario{
		"split":                   change(both, shop+newPaths("j", "/api=b"), slices.Concat(takes, listWaitsForB("Ingress i"), lines(givesLast))...),
		"split, same backend":     change(both, shop+newPaths("j", "/api=a"), givesLast),
		"below a served path":     change(root, root+newPaths("j", "/api(/|$)(.*)=b"), takes...),
		"beside a served path":    change(shop, shop+newPaths("j", "/shopping=b")),
		"reordered":               change(both, newPaths("i", "/api=a", "/shop=a")),
		"dropped path":            change(both, shop),
		"from a wildcard":         change(newIngress("i", "'*.h'=a"), newIngress("j", "www.h=b"), takes...),
		"renamed without --prune": unpruned,
		"from another record":     outside,
	})
}

func TestAddressFollowsARenamedService(t *testing.T) {
	rename := func(client string, want ...string) scenario {
		return scenario{
			before: newApp("a") + strings.ReplaceAll(client, "NAME", "a"),
			after:  newApp("b") + strings.ReplaceAll(client, "NAME", "b"),
			others: newPod("a", "a", ""),
			want:   want,
		}
	}
	client := func(address string) string { return newWorkload("Deployment", "c", "c", "args: ['"+address+"']", "") }
	custom := func(spec string) string { return newObject("example.com/v1", "Thing", "t", "spec: "+spec) }
	settings := newObject("v1", "ConfigMap", "m", "data: {url: 'http://NAME:80'}")
	ownSettings := rename(settings)
	ownSettings.after = strings.Replace(ownSettings.after, "i-1,", "i-1, envFrom: [{configMapRef: {name: m, optional: true}}]", 1)
	stays := rename(client("NAME"))
	stays.after += newApp("a")
	checkScenarios(t, map[string]scenario{
		"unknown route":            rename(custom("{routes: [{kind: Rule, services: [{name: NAME}]}]}"), listWaitsForB("Thing t")...),
		"client":                   rename(client("http://NAME.x.svc.cluster.local/v1"), listWaitsForB("Deployment c")...),
		"settings":                 rename(settings, listWaitsForB("ConfigMap m")...),
		"Secret":                   rename(newObject("v1", "Secret", "s", "stringData: {url: 'db://user@NAME/x'}"), listWaitsForB("Secret s")...),
		"public host":              rename(client("https://NAME.example.com")),
		"path":                     rename(client("/srv/NAME")),
		"selector":                 rename(custom("{selector: {app: NAME}}")),
		"another kind":             rename(custom("{target: {kind: Deployment, name: NAME}}")),
		"settings of the new Pods": ownSettings,
		"old Service stays":        stays,
	})
}
