package node

import (
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"oras.land/oras-go/v2"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"
)

// orphanHook leaves an orphan in another process group with each run, because BusyBox's timeout does.
const orphanHook = `#!/bin/sh
case "$*" in
"hook config") echo '{"version":"v1","hooks":[{"configVersion":"v1","metadata":{"name":"tick"},"schedule":[{"name":"tick","crontab":"*/2 * * * * *"}]}]}' ;;
*) timeout 1 true; echo ticked >&2 ;;
esac
`

const (
	workerScript = "{{ if gt (int .Values.replicas) 2 }}echo too many replicas; exit 7; {{ end }}touch /tmp/started; sleep 3600"
	// Without a probe, a busy kubelet reports a container as ready that is about to crash.
	workerProbe = "readinessProbe: {exec: {command: [test, -e, /tmp/started]}, periodSeconds: 1}"
)

const application = `
apiVersion: deckhouse.io/v1alpha1
kind: PackageRepository
metadata: {name: node}
spec: {registry: {scheme: %q, repo: %q, login: %q, password: %q}}
---
apiVersion: deckhouse.io/v1alpha1
kind: Application
metadata: {name: shop}
spec: {packageRepositoryName: node, packageName: shop, packageVersion: v1.0.0}
`

func TestControllerRunsAShellHookAsAPod(t *testing.T) {
	s := newScenario(t)
	objects, app := s.pushPackage(), s.namespace+".shop"
	install := func(variable string) {
		s.tazuna(0, "packages", "install", "--yes", "--summary", "--webhook=false", "--namespaces", s.namespace, "--image", s.variable(variable))
	}
	t.Cleanup(func() {
		s.kubectl("delete", "application/shop", "packagerepository/node", "--ignore-not-found")
		s.tazuna(0, "packages", "uninstall", "--yes")
	})
	install("TAZUNA_NODE_PLUGIN")
	out, code := s.run(objects, "kubectl", "apply", "-n", s.namespace, "-f", "-")
	require.Zero(t, code, out)
	s.waitFor("interpreter", "get", "application/shop", "-o", "yaml")
	out, _ = s.run("", "kubectl-tazuna", "packages", "explain", app)
	t.Log(out)
	assert.Regexp(t, `(?s)interpreter /bin/sh isn't installed.*Next: .*image`, out)

	install("TAZUNA_NODE_PLUGIN_SH")
	s.waitFor(`server\S+ +1/1 +Running`, "get", "pods")
	require.Eventually(t, func() bool {
		log, _ := s.run("", "kubectl-tazuna", "packages", "logs", app)
		return strings.Count(log, "ticked") > 5
	}, patience, 3*time.Second)
	processes := s.kubectl("exec", "-n", "tazuna-system", "deployment/tazuna-packages", "--", "ps", "-o", "stat,comm")
	assert.LessOrEqual(t, strings.Count(processes, "\nZ"), 1, "one process may just have ended: %s", processes)
	s.breakAndRollBack(objects)
}

// breakAndRollBack gives the Application a setting with which its Pods can't start.
func (s *scenario) breakAndRollBack(objects string) {
	s.apply(0, objects)
	out := s.apply(1, strings.Replace(objects, "v1.0.0}", "v1.0.0, settings: {replicas: 3}}", 1), "--timeout", "90s")
	assert.Regexp(s, `Deployment \S+/d8a-shop-worker.*exit code 7`, out)
	assert.Contains(s, s.tazuna(0, "logs", "--manifest", s.namespace), "too many replicas")
	s.tazuna(0, "rollback", "--manifest", s.namespace, "--yes")
	assert.Equal(s, "Ready", s.kubectl("get", "application/shop", "-o", "jsonpath={.status.summary.state}"))
}

// pushPackage pushes a new package with BusyBox as its image, and returns the objects that install it.
func (s *scenario) pushPackage() string {
	registry, err := url.Parse(s.variable("TAZUNA_NODE_REGISTRY"))
	require.NoError(s, err)
	login := auth.Credential{Username: registry.User.Username()}
	login.Password, _ = registry.User.Password()
	repository, dir := path.Join(registry.Host, registry.Path, s.namespace), s.TempDir()
	s.tazuna(0, "packages", "init", "shop", "--dir", filepath.Join(dir, "shop"))
	for file, text := range map[string]string{
		"shop/templates/worker.yaml": strings.ReplaceAll(newWorkload("Deployment", "d8a-shop-worker",
			runs(workerScript, workerProbe)), "IMAGE", strconv.Quote(s.variable("TAZUNA_NODE_BUSYBOX"))),
		"shop/hooks/tick":          orphanHook,
		"shop/images_digests.json": fmt.Sprintf(`{"server": %q}`, s.copyBusyBox(repository+"/shop", login, registry.Scheme == "http")),
		"config.json":              fmt.Sprintf(`{"auths": {%q: {"username": %q, "password": %q}}}`, registry.Host, login.Username, login.Password),
	} {
		require.NoError(s, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o755))
	}
	s.env = []string{"DOCKER_CONFIG=" + dir}
	s.tazuna(0, "packages", "push", filepath.Join(dir, "shop"), "-t", repository+"/shop:v1.0.0", fmt.Sprint("--registry-plain-http=", registry.Scheme == "http"))
	return fmt.Sprintf(application, strings.ToUpper(registry.Scheme), repository, login.Username, login.Password)
}

// copyBusyBox returns the digest of the copy. The source needs no login.
func (s *scenario) copyBusyBox(target string, login auth.Credential, isPlainHTTP bool) string {
	from, err := remote.NewRepository(s.variable("TAZUNA_NODE_BUSYBOX"))
	require.NoError(s, err)
	to, err := remote.NewRepository(target)
	require.NoError(s, err)
	to.PlainHTTP, from.PlainHTTP = isPlainHTTP, isPlainHTTP && from.Reference.Registry == to.Reference.Registry
	to.Client = &auth.Client{Credential: auth.StaticCredential(to.Reference.Registry, login), Cache: auth.NewCache()}
	image, err := oras.Copy(s.Context(), from, from.Reference.Reference, to, "image", oras.DefaultCopyOptions)
	require.NoError(s, err)
	return image.Digest.String()
}
