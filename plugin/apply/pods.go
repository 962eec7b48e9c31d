package apply

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

const (
	// podsAfter is the time after which the Pods of a waiting workload are listed.
	podsAfter = 3 * time.Second
	// podsEvery is the time between two lists.
	podsEvery = 10 * time.Second
)

// podWatch determines why workloads don't become ready. It lists Pods only after a workload has
// been waiting for a while, once for each namespace.
type podWatch struct {
	run     *run
	pending map[*node]labels.Selector
	running bool
	// denied has the namespaces whose Pods the user may not list.
	denied map[string]bool
}

func newPodWatch(r *run) *podWatch {
	return &podWatch{run: r, pending: map[*node]labels.Selector{}, denied: map[string]bool{}}
}

// add registers an object that the run waits for. Objects without Pods are ignored.
func (p *podWatch) add(n *node) {
	selector := cause.PodSelector(n.latest)
	if selector == nil || n.step == stepGone || n.planned.Strategy.NoAssociatedWait {
		return
	}
	p.pending[n] = selector
	if !p.running {
		p.running = true
		p.run.schedule(podsAfter, p.listAll)
	}
}

// listAll lists the Pods of each namespace with pending workloads.
func (p *podWatch) listAll() {
	byNamespace := map[string]map[*node]labels.Selector{}
	for n, selector := range p.pending {
		ns := n.planned.Ref.Namespace
		if n.phase != phaseWaiting || p.denied[ns] {
			delete(p.pending, n)
			continue
		}
		if byNamespace[ns] == nil {
			byNamespace[ns] = map[*node]labels.Selector{}
		}
		byNamespace[ns][n] = selector
	}
	p.running = len(byNamespace) > 0
	if !p.running {
		return
	}
	for ns, nodes := range byNamespace {
		if p.run.exec.Policy.OwnerLabel == "" {
			go p.list(ns, nodes)
			continue
		}
		for n, selector := range nodes {
			go p.list(ns, map[*node]labels.Selector{n: selector})
		}
	}
	p.run.schedule(podsEvery, p.listAll)
}

func (p *podWatch) list(namespace string, nodes map[*node]labels.Selector) {
	options := cluster.ListOptions{Namespace: namespace}
	if len(nodes) == 1 {
		for _, selector := range nodes {
			options.LabelSelector = selector.String()
		}
	}
	pods, err := p.run.exec.Client.List(p.run.work, cause.PodMapping(), options)
	p.run.post(func() {
		p.denied[namespace] = p.denied[namespace] || apierrors.IsForbidden(err)
		for n, selector := range nodes {
			if err != nil {
				p.run.warnUnchecked(n, err)
				continue
			}
			own := selectPods(pods, selector)
			p.run.setPodReason(n, describePods(cause.PutFirst(own, n.stuckPod)))
			p.run.countFailures(n, own)
			p.run.checkStuck(n, own)
		}
	})
}

// describePods describes the worst problem among the Pods.
func describePods(pods []*unstructured.Unstructured) string {
	pod, t := readiness.WorstPod(pods)
	if pod == nil {
		return ""
	}
	return "Pod " + pod.GetName() + ": " + t.Reason
}

func selectPods(pods []*unstructured.Unstructured, selector labels.Selector) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, pod := range pods {
		if selector.Matches(labels.Set(pod.GetLabels())) {
			out = append(out, pod)
		}
	}
	return out
}
