package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// maxSpareAge is how long an unused control plane waits for the next script. It takes CPU time meanwhile.
const maxSpareAge = 20 * time.Second

// spareSites passes control planes from one script of packages to the next, since a cluster has one controller.
type spareSites struct {
	t   *testing.T
	dir string
	// offers has the control planes that wait. ended is closed after the last script.
	offers  chan site
	ended   chan struct{}
	waiting sync.WaitGroup
}

func newSpareSites(t *testing.T) *spareSites {
	t.Helper()
	s := &spareSites{t: t, dir: t.TempDir(), offers: make(chan site), ended: make(chan struct{})}
	t.Cleanup(func() {
		close(s.ended)
		s.waiting.Wait()
	})
	return s
}

// take returns a control plane that has no trace of a controller of packages.
func (s *spareSites) take(programs site) (site, error) {
	select {
	case spare := <-s.offers:
		if err := spare.removePackages(s.t.Context()); err != nil {
			return site{}, errors.Join(fmt.Errorf("clear a control plane: %w", err), spare.stop())
		}
		return spare, nil
	default:
		return programs.start(filepath.Join(s.dir, newID("cp")))
	}
}

func (s *spareSites) offer(used site) {
	s.waiting.Go(func() {
		select {
		case s.offers <- used:
			return
		case <-s.ended:
		case <-time.After(maxSpareAge):
		}
		assert.NoError(s.t, used.stop())
	})
}

func cmdLoneControlplane(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: lone-controlplane")
	}
	run := of(ts)
	lone, err := run.spare.take(run.site)
	ts.Check(err)
	ts.Defer(func() { run.spare.offer(lone) })
	run.controlplane = lone.controlplane
	ts.Check(run.use(ts, lone.kubeconfig))
}

// removePackages deletes what a controller of packages has in the whole cluster, and all custom resources.
func (s site) removePackages(ctx context.Context) error {
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return err
	}
	if err := removeRecords(ctx, client); err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, waitPause, time.Minute, true, func(ctx context.Context) (bool, error) {
		return removeDefinitions(ctx, client)
	})
}

// removeRecords deletes the Leases, keys and records of releases. The next controller would act on them.
func removeRecords(ctx context.Context, client dynamic.Interface) error {
	namespaces, err := client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, namespace := range namespaces.Items {
		if strings.HasPrefix(namespace.GetName(), "kube-") {
			continue
		}
		for _, resource := range []schema.GroupVersionResource{
			{Group: "coordination.k8s.io", Version: "v1", Resource: "leases"},
			{Version: "v1", Resource: "secrets"},
			{Version: "v1", Resource: "configmaps"},
		} {
			all := client.Resource(resource).Namespace(namespace.GetName())
			if err := all.DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{}); err != nil {
				return err
			}
		}
	}
	return nil
}

// removeDefinitions reports whether there were none.
func removeDefinitions(ctx context.Context, client dynamic.Interface) (bool, error) {
	definitions := client.Resource(schema.GroupVersionResource{
		Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions",
	})
	all, err := definitions.List(ctx, metav1.ListOptions{})
	if err != nil {
		return false, err
	}
	for _, d := range all.Items {
		plural, group, _ := strings.Cut(d.GetName(), ".")
		version := fields.TextAt(fields.MapsAt(fields.MapAt(d.Object, "spec"), "versions")[0], "name")
		err := removeFinalizers(ctx, client.Resource(schema.GroupVersionResource{Group: group, Version: version, Resource: plural}))
		if err == nil { // DeleteCollection would leave the objects of a definition in etcd
			err = definitions.Delete(ctx, d.GetName(), metav1.DeleteOptions{})
		}
		if err != nil && !apierrors.IsNotFound(err) {
			return false, err
		}
	}
	return len(all.Items) == 0, nil
}

func removeFinalizers(ctx context.Context, resource dynamic.NamespaceableResourceInterface) error {
	all, err := resource.List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	const patch = `{"metadata": {"finalizers": null}}`
	for _, u := range all.Items {
		_, err := resource.Namespace(u.GetNamespace()).Patch(ctx, u.GetName(), types.MergePatchType, []byte(patch), metav1.PatchOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}
