package e2e

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
)

// site has the programs and the control plane that all tests share.
type site struct {
	bin          string    // directory of the programs
	kubeconfig   string    // of the administrator
	controlplane string    // directory of the control plane
	started      time.Time // zero for the control plane in the environment
	// unrepeatedScripts has the scripts whose last run wasn't repeated; set by TestScripts.
	unrepeatedScripts *unrepeatedScripts
	// linked and spare are set by TestScripts too.
	linked *linkedKubectl
	spare  *spareSites
}

// newSite reads the environment. It skips the test if there is no control plane.
func newSite(t *testing.T) site {
	t.Helper()
	s := site{
		bin:          os.Getenv("TAZUNA_TEST_BIN"),
		kubeconfig:   os.Getenv("TAZUNA_TEST_KUBECONFIG"),
		controlplane: os.Getenv("TAZUNA_TEST_CONTROLPLANE"),
	}
	if s.kubeconfig == "" || s.controlplane == "" {
		t.Skip("TAZUNA_TEST_KUBECONFIG and TAZUNA_TEST_CONTROLPLANE are not set: run `make test`, or see doc.go")
	}
	if s.bin == "" {
		s.bin = filepath.Join(repository(t), "bin")
	}
	for _, program := range []string{"kubectl-tazuna", "kubectl", "controlplane"} {
		_, err := os.Stat(filepath.Join(s.bin, program))
		require.NoError(t, err, "run `make build build-controlplane` first")
	}
	return s
}

// slowReason is the reason for skipping a test with -short.
const slowReason = "runs in make test-rest or test-all"

// newSlowSite does the same as newSite for a test that `make test` leaves out.
func newSlowSite(t *testing.T) site {
	t.Helper()
	if testing.Short() {
		t.Skip(slowReason)
	}
	return newSite(t)
}

// repository returns the root directory of the repository.
func repository(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs(filepath.Join("..", ".."))
	require.NoError(t, err)
	return root
}

// newID returns a name that no earlier run on the same control plane has used.
func newID(name string) string {
	random := make([]byte, 2)
	_, _ = rand.Read(random) // never fails
	return name + "-" + hex.EncodeToString(random)
}

// result is the output and the exit code of a program.
type result struct {
	stdout, stderr string
	code           int
}

// run runs a program with additional environment variables, and ends it with the test.
func (s site) run(t *testing.T, env []string, name string, args ...string) result {
	t.Helper()
	return s.runContext(t.Context(), t, env, name, args...)
}

// cleanUpTime limits the duration of a program after the end of the test.
const cleanUpTime = 30 * time.Second

// cleanUp runs a program after the test has ended.
func (s site) cleanUp(t *testing.T, name string, args ...string) result {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), cleanUpTime)
	defer cancel()
	return s.runContext(ctx, t, nil, name, args...)
}

func (s site) runContext(ctx context.Context, t *testing.T, env []string, name string, args ...string) result {
	t.Helper()
	var stdout, stderr strings.Builder
	command := exec.CommandContext(ctx, filepath.Join(s.bin, name), args...)
	command.Env = append(os.Environ(), env...)
	command.Stdout, command.Stderr = &stdout, &stderr
	code, err := exitCode(command.Run())
	require.NoError(t, err)
	return result{stdout: stdout.String(), stderr: stderr.String(), code: code}
}

// exitCode returns the exit code in the error of a program. It returns an error if the program
// couldn't be started.
func exitCode(err error) (int, error) {
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exit.ExitCode(), nil
	}
	return 0, err
}

// useNamespace copies a kubeconfig and sets the default namespace of its current context. It
// returns the name of this context and the context.
func useNamespace(from, to, namespace string) (string, *api.Context, error) {
	config, err := clientcmd.LoadFromFile(from)
	if err != nil {
		return "", nil, err
	}
	context, ok := config.Contexts[config.CurrentContext]
	if !ok {
		return "", nil, fmt.Errorf("%s: no current context", from)
	}
	context.Namespace = namespace
	return config.CurrentContext, context, clientcmd.WriteToFile(*config, to)
}
