package chartsource

import (
	"bytes"
	"compress/gzip"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

func compress(t *testing.T, data []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	zip := gzip.NewWriter(&out)
	_, err := zip.Write(data)
	assert.NoError(t, err)
	assert.NoError(t, zip.Close())
	return out.Bytes()
}

// habits serves the chart web. The first part of a path selects the habit of the repository. The
// index of the habit split names the server files.
func habits(t *testing.T, files string) http.HandlerFunc {
	t.Helper()
	packed := archive(t, "web", "1.0.0")
	return func(w http.ResponseWriter, q *http.Request) {
		habit, name, _ := strings.Cut(q.URL.Path[1:], "/")
		data, address := packed, "web-1.0.0.tgz"
		if habit == "split" {
			address = files + "/private/" + address
		}
		if name == "index.yaml" {
			data = fmt.Appendf(nil, "apiVersion: v1\nentries: {web: [{apiVersion: v2, name: web, version: 1.0.0, digest: %s, urls: [%q]}]}", computeSum(packed), address)
		}
		_, password, _ := q.BasicAuth()
		switch {
		case habit == "signed" && q.URL.RawQuery != "sig=topsecret", habit == "mutual" && len(q.TLS.PeerCertificates) == 0:
			w.WriteHeader(http.StatusForbidden)
			return
		case (habit == "split" || habit == "private") && password != "hunter22":
			w.WriteHeader(http.StatusUnauthorized)
			return
		case habit == "encoded" && name != "index.yaml":
			w.Header().Set("Content-Encoding", "gzip")
		case habit == "compressed":
			w.Header().Set("Content-Encoding", "gzip")
			data = compress(t, data)
		}
		_, _ = w.Write(data)
	}
}

func serve(t *testing.T, handler http.Handler) string {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

// withAdded returns a fetcher for which "helm repo add" has written these repositories.
func withAdded(t *testing.T, format string, args ...any) Fetcher {
	t.Helper()
	file := filepath.Join(t.TempDir(), "repositories.yaml")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, "repositories: ["+format+"]", args...), 0o600))
	return Fetcher{Registry: registry.Options{HelmRepositories: file}}
}

// serveMutual starts a server that asks for a client certificate. Its own certificate serves as one.
func serveMutual(t *testing.T) (address, certFile, keyFile string) {
	t.Helper()
	server := httptest.NewUnstartedServer(habits(t, ""))
	server.TLS = &tls.Config{ClientAuth: tls.RequestClientCert}
	server.StartTLS()
	t.Cleanup(server.Close)
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	certFile, keyFile = filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	require.NoError(t, os.WriteFile(certFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	require.NoError(t, os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600))
	return server.URL, certFile, keyFile
}

func TestFetchesWhatHelmFetches(t *testing.T) {
	helm, err := exec.LookPath(filepath.Join(os.Getenv("TAZUNA_TEST_BIN"), "helm"))
	if err != nil {
		t.Skip("needs helm: run `make test`")
	}
	address := serve(t, habits(t, serve(t, habits(t, ""))))
	mutual, cert, key := serveMutual(t)
	home := t.TempDir()
	runHelm := func(args ...string) {
		command := exec.CommandContext(t.Context(), helm, args...)
		command.Dir, command.Env = home, []string{"HOME=" + home, "HELM_CONFIG_HOME=" + home}
		out, err := command.CombinedOutput()
		require.NoError(t, err, "helm %v: %s", args, out)
	}
	runHelm("repo", "add", "split", address+"/split", "--username=me", "--password=hunter22", "--pass-credentials")
	runHelm("repo", "add", "mutual", mutual+"/mutual", "--ca-file", cert, "--cert-file", cert, "--key-file", key)
	f := Fetcher{Registry: registry.Options{HelmRepositories: filepath.Join(home, "repositories.yaml")}}
	for name, s := range map[string]Source{
		"content encoding":   {Name: "web", Repository: address + "/encoded"},
		"signed repository":  {Name: "web", Repository: address + "/signed?sig=topsecret"},
		"signed archive":     {Name: address + "/signed/web-1.0.0.tgz?sig=topsecret"},
		"login in the URL":   {Name: "web", Repository: strings.Replace(address, "//", "//me:hunter22@", 1) + "/private"},
		"passed credentials": {Name: "split/web"},
		"client certificate": {Name: "mutual/web"},
	} {
		runHelm("template", s.Name, "--repo="+s.Repository)
		_, err := f.Fetch(t.Context(), s)
		assert.NoError(t, err, name)
	}
}

func TestResponsesThatTheServerCompressesAgain(t *testing.T) {
	_, err := Fetcher{}.Fetch(t.Context(), Source{Name: "web", Repository: serve(t, habits(t, "")) + "/compressed"})
	require.NoError(t, err)
}

func TestErrorsHideSignaturesAndLogins(t *testing.T) {
	address := strings.Replace(serve(t, habits(t, "")), "//", "//me:wrongsecret@", 1)
	for _, s := range []Source{
		{Name: "web", Repository: address + "/signed?sig=wrongsecret"},
		{Name: address + "/signed/web.tgz?sig=wrongsecret"},
		{Name: "web", Repository: "ftp://example.test?sig=wrongsecret"},
	} {
		_, err := Fetcher{}.Fetch(t.Context(), s)
		require.Error(t, err)
		assert.NotContains(t, err.Error(), "wrongsecret")
	}
}

func TestLoginOnlyReachesOtherHostsIfItIsPassed(t *testing.T) {
	s := Source{Name: "web", Repository: serve(t, habits(t, serve(t, habits(t, "")))) + "/split", Username: "me", Password: "hunter22"}
	f := withAdded(t, "{name: other, url: %q, username: other, password: other, pass_credentials_all: true}", "http://example.test")
	_, err := f.Fetch(t.Context(), s)
	require.ErrorContains(t, err, "401 Unauthorized. To send the login of the repository to this host, set helm.passCredentials")
	s.PassCredentials = true
	_, err = f.Fetch(t.Context(), s)
	require.NoError(t, err)
}

func TestNextRepositoryLoginAfter401(t *testing.T) {
	var users []string
	handler := habits(t, "")
	address := serve(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if user, _, _ := q.BasicAuth(); strings.HasSuffix(q.URL.Path, "index.yaml") {
			users = append(users, user)
		}
		handler(w, q)
	})) + "/private"
	f := withAdded(t, "{name: a, url: %q, username: a, password: hunter22}, {name: b, url: %[1]q, username: b, password: expired}", address)
	_, err := f.Fetch(t.Context(), Source{Name: "b/web", Username: "given", Password: "expired"})
	require.NoError(t, err)
	assert.Equal(t, []string{"given", "b", "a"}, users)
}

func TestStalledDownloadFails(t *testing.T) {
	for _, sent := range []string{"", "entries:"} {
		address := serve(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if sent != "" {
				_, _ = w.Write([]byte(sent))
				assert.NoError(t, http.NewResponseController(w).Flush())
			}
			select {
			case <-q.Context().Done():
			case <-time.After(time.Minute):
			}
		}))
		f := Fetcher{Registry: registry.Options{Retry: registry.Retry{Stall: 50 * time.Millisecond}}}
		_, err := f.Fetch(t.Context(), Source{Name: "web", Repository: address})
		require.ErrorContains(t, err, "the transfer stalled: no data for 50ms")
		_, err = f.Download(t.Context(), address+"/objects.yaml")
		require.ErrorContains(t, err, "the transfer stalled")
	}
}

func TestIndexIsFetchedOncePerRun(t *testing.T) {
	r := newRepository(t)
	r.add(t, "web", "1.0.0", "2.0.0")
	r.password = "hunter22"
	f := Fetcher{Repositories: &Repositories{}}
	var group sync.WaitGroup
	for _, version := range []string{"", "1.0.0", "^2"} {
		group.Go(func() {
			s := r.source(version)
			s.Password = r.password
			_, err := f.Latest(t.Context(), s)
			assert.NoError(t, err)
		})
	}
	group.Wait()
	assert.Equal(t, []string{"/dir/index.yaml true"}, r.asked)
	_, err := f.Latest(t.Context(), r.source(""))
	require.ErrorContains(t, err, "401", "a source without the login doesn't get the index of another one")
}

func TestLoginFollowsRedirectToHTTPSOnItsHost(t *testing.T) {
	secure := httptest.NewTLSServer(habits(t, ""))
	t.Cleanup(secure.Close)
	otherHost := strings.Replace(secure.URL, "127.0.0.1", "localhost", 1)
	otherPort := serve(t, habits(t, ""))
	for to, getsLogin := range map[string]bool{secure.URL: true, otherHost: false, otherPort: false} {
		plain := serve(t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			http.Redirect(w, q, to+q.URL.Path, http.StatusMovedPermanently)
		}))
		source := Source{Repository: plain + "/private", Name: "web", Username: "me", Password: "hunter22", Insecure: true}
		_, err := Fetcher{}.Fetch(t.Context(), source)
		if getsLogin {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, "401", to)
		}
	}
}
