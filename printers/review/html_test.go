package review

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func samplePage(t *testing.T) string {
	return shownBy(t, HTML, 0, printertest.DriftedDeployment(t), printertest.DeletedRole(t), updateOf("plain", "a", "needle"), withMarkup())
}

func TestUserTextStaysTextInHTML(t *testing.T) {
	page := samplePage(t)
	assert.NotRegexp(t, `<img|<script>1`, page)
	assert.Contains(t, page, "&lt;img src=x&gt;")
}

func TestDriftFilterOfHTMLKeepsDeletedObjects(t *testing.T) {
	o := report.Object{APIVersion: "v1", Kind: "ConfigMap", Name: "settings", Op: plan.OpCreate}
	assert.Contains(t, shownBy(t, HTML, 0, o), `data-drift="false"`)
	o.Missing = true
	assert.Contains(t, shownBy(t, HTML, 0, o), `data-drift="true"`)
}

// pageUser uses the page in a frame, and writes what it sees into its title.
const pageUser = `<link rel="icon" href="data:,"><iframe src="/page#v1%2fConfigMap%2fshop%2fplain"></iframe><script>onload = () => {
const page = frames[0].document, seen = [], count = (s) => page.querySelectorAll(s).length;
const set = (id, key, value) => {
  page.getElementById(id)[key] = value;
  page.getElementById(id).dispatchEvent(new Event("input", {bubbles: true}));
};
for (const [id, key, value] of [["search", "value", "NEEDLE"], ["op", "value", "update"], ["kind", "value", "Deployment"],
  ["namespace", "selectedIndex", 1], ["drift", "checked", true]]) {
  set(id, key, value);
  seen.push(id + "=" + count(".entry:not([hidden])"));
  set(id, key, "");
}
for (const id of ["unfold", "fold"]) {
  page.getElementById(id).click();
  seen.push(id + "=" + count(".entry[open]"));
}
frames[0].dispatchEvent(new Event("hashchange"));
document.title = [...seen, page.querySelector(".entry[open]").id, "elements=" + count("img, script")].join(" ");
}</script>`

func TestHTMLWorksInChromium(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in make test-rest")
	}
	program, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("needs chromium: install it, and run `make test-rest`")
	}
	pages := map[string]string{"/": pageUser, "/page": samplePage(t)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.NotEmpty(t, pages[r.URL.Path], "the page requests %s", r.URL)
		w.Header().Set("Content-Type", "text/html")
		fmt.Fprint(w, pages[r.URL.Path])
	}))
	defer server.Close()
	profile := fixture.SocketDir(t)
	args := []string{
		"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--user-data-dir=" + profile, "--dump-dom",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var stderr strings.Builder
	browser := exec.CommandContext(ctx, program, append(args, server.URL)...)
	browser.Env = append(os.Environ(), "TMPDIR="+profile) // Chromium creates a socket there
	browser.Stderr = &stderr
	out, err := browser.Output()
	require.NoError(t, err, stderr.String())
	assert.Contains(t, string(out), "<title>search=1 op=3 kind=1 namespace=1 drift=1 unfold=4 fold=0 v1/ConfigMap/shop/plain elements=1</title>")
}
