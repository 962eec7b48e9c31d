package e2e

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	// guardedObjects adds a PVC and an immutable ConfigMap to webChart.
	guardedObjects = `cat >chart/templates/data.yaml <<EOF
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: standin, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
EOF
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: frozen}, immutable: true, data: {mode: fast}}' >chart/templates/frozen.yaml
`
	// riskyRelease needs each flag that the samples allow.
	riskyRelease = `rm chart/templates/data.yaml
edit chart/templates/frozen.yaml s/fast/slow/
kubectl set env deployment/web TIMEOUT=60s DEBUG=1
kubectl set image deployment/web web=web:hotfix --field-manager on-call
`
	allExtraFlags = "--fail-on=-drift,-data --recreate --force-conflicts --remove-added --prune-protected"
)

// listReleaseJobs returns the jobs that a merge starts, for each sample pipeline.
func listReleaseJobs() map[string][]string {
	return map[string][]string{"github-actions.yaml": {"staging", "plan", "apply"}, "gitlab-ci.yaml": {"plan", "apply"}}
}

// newProductionSandbox returns a sandbox with a chart, and with the tazuna.yaml and the contexts of the production guide.
func newProductionSandbox(t *testing.T) *sandbox {
	t.Helper()
	b := newSlowSite(t).newSandbox(t, "production")
	b.more = append(b.more, "TAZUNA_PLAN_KEY=0123456789abcdef")
	// The control plane is shared, so the project, the namespaces and the manifest get their own names.
	ownNames := strings.NewReplacer("market", b.namespace, "shop", b.namespace, "name: web", "name: "+b.namespace)
	b.file(t, "tazuna.yaml", ownNames.Replace(fence.FindStringSubmatch(readGuide(t, "production.md"))[2]))
	const nameContext = `kubectl config rename-context "$(kubectl config current-context)" prod` + "\n"
	require.Zero(t, b.inHome(t, nameContext+ownNames.Replace(stagingContext)+webChart+mainBranch))
	return b
}

// runRelease runs the jobs of a sample until one fails. It returns its exit code, and all that the approver can read.
func (b *sandbox) runRelease(t *testing.T, file, commit, extraFlags string) (log string, code int) {
	t.Helper()
	variables := jobVariables + "GITHUB_SHA=" + commit + " CI_COMMIT_SHA=" + commit + " EXTRA_FLAGS='" + extraFlags + "'\n"
	b.file(t, "summary.md", "")
	for _, job := range listReleaseJobs()[file] {
		var out string
		out, code = b.shell(t, variables+findPluginSteps(t, readGuide(t, file), job))
		log += out
		if code != 0 {
			break
		}
	}
	return log + b.read(t, "summary.md"), code
}

func TestPipelinesRunARefusedReleaseAgain(t *testing.T) {
	t.Parallel()
	for file := range listReleaseJobs() {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			b := newProductionSandbox(t)
			require.Zero(t, b.inHome(t, guardedObjects))
			log, code := b.runRelease(t, file, "1", "")
			require.Zero(t, code, log)

			require.Zero(t, b.inHome(t, laterSteps+riskyRelease))
			log, code = b.runRelease(t, file, "2", "")
			require.Equal(t, 3, code, log)
			log, code = b.runRelease(t, file, "2", strings.NewReplacer("-drift,", "", " --force-conflicts", "").Replace(allExtraFlags))
			require.Equal(t, 3, code, log)
			assert.Contains(t, log, "add --force-conflicts")

			log, code = b.runRelease(t, file, "2", allExtraFlags)
			require.Zero(t, code, log)
			assert.Contains(t, log, "Extra flags: "+allExtraFlags)
			live, _ := b.shell(t, "kubectl get deployment/web configmap/frozen -o 'jsonpath={..image} {..env[*].value} {..mode}'; kubectl get pvc -o name")
			assert.Equal(t, "registry.example.com/shop/web:2 30s slow", live)

			log, code = b.runRelease(t, file, "3", "")
			require.Zero(t, code, log)
			assert.Zero(t, b.inHome(t, jobVariables+findPluginSteps(t, readGuide(t, file), "drift")))
		})
	}
}

func TestPipelinesTakeNoOtherFlags(t *testing.T) {
	t.Parallel()
	const fakePlugin = "plugin() { echo deployed; }\nIMAGE=web\n"
	useFake := strings.NewReplacer("exec kubectl-tazuna", "plugin", "kubectl-tazuna", "plugin")
	for file, jobs := range listReleaseJobs() {
		steps := findPluginSteps(t, readGuide(t, file), jobs[0])
		for flags, isAllowed := range map[string]bool{
			"": true, allExtraFlags: true, " --recreate\n--fail-on=-older-commit ": true,
			"--context=prod": false, "--recreate --show-secrets": false, "--recreate\n-e prod": false,
			"--fail-on=none": false, "--fail-on=-data,restart": false, "--fail-on -data": false,
			"--recreate=false": false, "--recreate; true": false, "*": false,
		} {
			job := exec.CommandContext(t.Context(), "sh", "-ec", fakePlugin+useFake.Replace(steps))
			job.Dir = t.TempDir()
			job.Env = append(os.Environ(), "EXTRA_FLAGS="+flags)
			out, err := job.CombinedOutput()
			assert.Equal(t, isAllowed, err == nil, "%s: %q\n%s", file, flags, out)
			assert.Equal(t, isAllowed, strings.Contains(string(out), "deployed"), "%s: %q", file, flags)
		}
	}
}

func TestWorkflowPastesNoInputIntoAScript(t *testing.T) {
	for _, job := range listReleaseJobs()["github-actions.yaml"] {
		assert.NotContains(t, findPluginSteps(t, readGuide(t, "github-actions.yaml"), job), "${{", job)
	}
}

func TestGuidesAndSamplesHaveOneNightlyJob(t *testing.T) {
	nightly := regexp.MustCompile(`tazuna (diff -e prod --prune .*)`)
	want := nightly.FindStringSubmatch(readGuide(t, "production.md"))[1]
	for _, file := range []string{"pipelines.md", "github-actions.yaml", "gitlab-ci.yaml"} {
		assert.Contains(t, readGuide(t, file), want+"\n", file)
	}
}

// Each case follows a row of the guide's first table, for two releases.
func TestProductionPipelineTakesEachSourceOfTags(t *testing.T) {
	t.Parallel()
	pipeline := fence.FindAllStringSubmatch(readGuide(t, "production.md"), -1)[1][2]
	withoutImages := strings.NewReplacer(` --image "$IMAGE"`, "", " --keep-images", "").Replace(pipeline)
	const dropKeepImages = "edit tazuna.yaml /keepImages:/d\n"
	for name, c := range map[string]struct{ prepare, release string }{
		"image": {release: "IMAGE=registry.example.com/shop/web:$tag\n" + pipeline},
		"git": {
			prepare: dropKeepImages,
			release: `edit chart/values.yaml "s/tag: .*}/tag: $tag}/"` + "\n" + withoutImages,
		},
		"set": {
			prepare: dropKeepImages + `edit chart/values.yaml 's/, tag: .*}/}/'
edit chart/templates/web.yaml 's/.Values.tag/required "no tag" .Values.tag/'
git commit -qam 'require a tag'
git update-ref refs/remotes/origin/main HEAD
`,
			release: regexp.MustCompile(`(?m)^kubectl tazuna .*`).ReplaceAllString(withoutImages, "$0 --set tag=$$tag"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newProductionSandbox(t)
			releases := "for tag in 1.4.2 1.5.0; do\n" + c.release + "live web:$tag deployment/web\ndone\n"
			assert.Zero(t, b.inHome(t, laterSteps+c.prepare+releases))
		})
	}
}
