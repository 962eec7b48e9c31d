package node

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// patience limits each command and each wait.
const patience = 5 * time.Minute

// scenario has its own namespace, and a manifest of the same name.
type scenario struct {
	*testing.T
	namespace string
	env       []string
}

func newScenario(t *testing.T) *scenario {
	t.Helper()
	t.Parallel()
	return newSerialScenario(t)
}

func newSerialScenario(t *testing.T) *scenario {
	t.Helper()
	if os.Getenv("TAZUNA_TEST_NODE") == "" {
		t.Skip("runs in make test-node")
	}
	s := &scenario{T: t, namespace: "node-" + strings.ToLower(rand.Text()[:6])}
	require.Contains(t, s.kubectl("get", "namespaces", "-l", "tazuna.dev/test-cluster=true", "-o", "name"), "namespace/kube-system\n",
		"the cluster isn't marked as a test cluster: see test/node/doc.go")
	s.kubectl("create", "namespace", s.namespace)
	t.Cleanup(func() {
		s.run("", "kubectl-tazuna", "destroy", "--manifest", s.namespace, "--yes") // there may be no record
		s.kubectl("delete", "namespace", s.namespace, "--wait=false")
	})
	s.waitFor("default", "get", "serviceaccounts")
	return s
}

func (s *scenario) variable(name string) string {
	require.NotEmpty(s, os.Getenv(name), "set %s: see test/node/doc.go", name)
	return os.Getenv(name)
}

func (s *scenario) run(input, program string, args ...string) (output string, code int) {
	ctx, cancel := context.WithTimeout(context.Background(), patience) // cleanups run commands too
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdin, cmd.Env = strings.NewReader(input), append(os.Environ(), s.env...)
	out, err := cmd.CombinedOutput()
	require.NotNil(s, cmd.ProcessState, "%s: %v", program, err)
	return string(out), cmd.ProcessState.ExitCode()
}

func (s *scenario) kubectl(args ...string) string {
	out, code := s.run("", "kubectl", append([]string{"-n", s.namespace}, args...)...)
	require.Zero(s, code, out)
	return out
}

// waitFor repeats a kubectl command until its output matches.
func (s *scenario) waitFor(pattern string, args ...string) {
	for start := time.Now(); ; time.Sleep(2 * time.Second) {
		out, _ := s.run("", "kubectl", append([]string{"-n", s.namespace}, args...)...)
		if regexp.MustCompile(pattern).MatchString(out) {
			return
		}
		require.Less(s, time.Since(start), patience, "%v doesn't print %s: %s", args, pattern, out)
	}
}

// tazuna runs the plugin, and requires an exit code.
func (s *scenario) tazuna(wantCode int, args ...string) string {
	out, code := s.run("", "kubectl-tazuna", args...)
	s.Logf("$ kubectl tazuna %s\n%s", strings.Join(args, " "), out)
	require.Equal(s, wantCode, code)
	return out
}

// withImages replaces the words IMAGE and MISSING in objects with images.
func (s *scenario) withImages(objects string) string {
	image := s.variable("TAZUNA_NODE_BUSYBOX")
	return strings.NewReplacer("IMAGE", strconv.Quote(image), "MISSING", strconv.Quote(image+"-missing")).Replace(objects)
}

func (s *scenario) listApplyArguments(objects string, flags ...string) []string {
	return slices.Concat(s.listPlainArguments(objects), []string{"--timeout=4m"}, flags)
}

// listPlainArguments sets no time limit.
func (s *scenario) listPlainArguments(objects string) []string {
	file := filepath.Join(s.TempDir(), "objects.yaml")
	require.NoError(s, os.WriteFile(file, []byte(s.withImages(objects)), 0o600))
	return []string{"apply", "-f", file, "-n", s.namespace, "--manifest", s.namespace, "--yes", "--summary"}
}

func (s *scenario) apply(wantCode int, objects string, flags ...string) string {
	return s.tazuna(wantCode, s.listApplyArguments(objects, flags...)...)
}

// record stores the objects of the namespace, one in a line. The workload comes first.
func (s *scenario) record(kind, name string) {
	if os.Getenv("TAZUNA_TEST_UPDATE") == "" {
		return
	}
	var list unstructured.UnstructuredList
	require.NoError(s, list.UnmarshalJSON([]byte(s.kubectl("get", kind+",replicasets,pods,events", "-o", "json"))))
	var lines []byte
	for _, u := range list.Items {
		unstructured.RemoveNestedField(u.Object, "spec", "template")
		line, err := u.MarshalJSON()
		require.NoError(s, err)
		lines = append(lines, line...)
	}
	require.NoError(s, os.WriteFile(filepath.Join("..", "..", "plugin", "engine", "diagnose", "cause", "testdata", name+".jsonl"), lines, 0o600))
}

// newWorkload returns an object whose Pods have these fields in their spec.
func newWorkload(kind, name, pod string) string {
	spec := "{terminationGracePeriodSeconds: 5, automountServiceAccountToken: false, " + pod + "}"
	version := "v1"
	if kind == "Job" {
		version, spec = "batch/v1", "{backoffLimit: 1, template: {spec: "+spec+"}}"
	} else if kind != "Pod" {
		version, spec = "apps/v1", fmt.Sprintf("{selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %[1]s}}, spec: %s}}", name, spec)
	}
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", version, kind, name, spec)
}

func newContainer(name, script string, more ...string) string {
	return fmt.Sprintf("{name: %s, image: IMAGE, command: [sh, -c, %q], %s}", name, script, strings.Join(more, ", "))
}

// runs returns the field of a Pod with the container app.
func runs(script string, more ...string) string {
	return "containers: [" + newContainer("app", script, more...) + "]"
}
