package command

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

func answerLine(t *testing.T, line string) string {
	t.Helper()
	return answerWithVariables(t, line, nil)
}

func answerWithVariables(t *testing.T, line string, variables map[string]string) string {
	t.Helper()
	env := cli.SystemEnv("dev", nil)
	env.Getenv = func(name string) string { return variables[name] }
	env.Name = "kubectl tazuna"
	env.Arguments = strings.Fields(line)
	root := NewRoot(env)
	root.PersistentPreRunE = func(*cobra.Command, []string) error { return errors.New("it runs") }
	root.SetArgs(env.Arguments)
	return root.ExecuteContext(t.Context()).Error()
}

func TestForeignLinesAreTranslated(t *testing.T) {
	for line, want := range map[string]string{
		"upgrade --install web ./chart -n shop -f a.yaml -f b.yaml --version 1.2 --kube-context prod --wait-for-jobs": "apply web --chart ./chart -n shop --values a.yaml --values b.yaml --chart-version 1.2 --context prod",
		"--kube-context prod install web repo/web --wait=watcher -l team=a --insecure-skip-tls-verify":                "apply web --chart repo/web --context prod",
		"upgrade -i --ca-file ca.pem web oci://host/web --set a=1,b=2 --rollback-on-failure --dry-run":                "apply web --chart oci://host/web --set a=1,b=2 --atomic --dry-run",
		"apply web ./chart":                                                   "apply web --chart ./chart",
		"template web ./chart --include-crds -s a.yaml":                       "build web --chart ./chart",
		"uninstall web --kube-context=prod":                                   "destroy web --context prod",
		"rollback web 3 --kube-context prod --wait-for-jobs":                  "rollback web 3 --context prod --prune",
		"helm upgrade web ./chart --reuse-values --force --no-color":          "apply web --chart ./chart --keep-set --recreate --color never",
		"helm upgrade web ./chart --devel --version 1.2":                      "apply web --chart ./chart --chart-version 1.2",
		"helm upgrade web ./chart --reuse-values=false":                       "apply web --chart ./chart",
		"helm history web":                                                    "history web",
		"kapp deploy -a shop.web -f dir":                                      "apply shop-web -f dir --prune",
		"kapp app-change list -a web":                                         "history web",
		"app-change list -a web":                                              "history web",
		"kubectl diff -f dir":                                                 "diff -f dir",
		"kubectl -n shop set image deploy/web app=web:2 proxy=proxy --record": "diff web --image web:2 --image proxy:latest -n shop",
		"set image deployment web a=web:2 b=web:2":                            "diff web --image web:2",
		"deploy -a web -f dir -c -y":                                          "apply web -f dir -y --prune",
	} {
		_, command, _ := strings.Cut(answerLine(t, line), "\nUse: kubectl tazuna ")
		assert.Equal(t, want, command, line)
		assert.Equal(t, "it runs", answerLine(t, command))
	}
}

func TestTranslationsHaveNoSecretValues(t *testing.T) {
	for _, flags := range []string{
		"--set a=1,auth.password=hunter2", `--set=db.password=a\,b=hunter2`, "--set tokens={a,hunter2}", "--set password=a,hunter2",
		"--set-string env[0].value=hunter2", "--set tls.key=hunter2", "--set url=postgres://me:hunter2@db",
		`--set-json db={"password":"hunter2"}`, "--set-literal password=a,b=hunter2", "--password hunter2", "--kube-token hunter2",
		"--repo https://me:hunter2@host", "--repo https://host?sig=hunter2", "--pasword hunter2", "-phunter2", "--set password=a hunter2",
	} {
		answer := answerLine(t, "upgrade web ./chart "+flags)
		assert.Contains(t, answer, "upgrade: use apply", flags)
		assert.NotContains(t, answer, "hunter2", flags)
	}
}

func TestTranslationsShowHarmlessValues(t *testing.T) {
	for _, flags := range []string{
		"--set auth.existingSecret=login", "--set tls.secretName=web-tls", "--set auth.username=shop", "--set tokenTTL=60",
		"--set affinity.topologyKey=zone", "--set tolerations[0].key=gpu", `--set-json tolerations=[{"key":"gpu"}]`,
		"--set imagePullSecrets[0].name=registry", "--set auth.database=shop", "--set secrets.enabled=true",
	} {
		answer := answerLine(t, "upgrade web ./chart "+flags)
		assert.Contains(t, answer, "Use:", flags)
		assert.NotContains(t, answer, "${", flags)
	}
}

func TestHabitsOfHelmNameTheirWayOn(t *testing.T) {
	for line, want := range map[string]string{
		"build --plain-http":                 "helm.plainHTTP",
		"build --ca-file=a":                  "helm.caFile",
		"build --username=a":                 "helm.auth.username",
		"build --pass-credentials":           "helm.passCredentials",
		"build --skip-schema-validation":     "helm.skipSchemaValidation",
		"get values web --all":               "values aren't stored",
		"dependency update":                  "every build fetches",
		"apply --force":                      "--recreate",
		"apply --into-ns a":                  "-n only places",
		"helm repo add a b":                  "use helm for charts",
		"kubectl apply -f dir":               `Use: kubectl tazuna apply "${NAME:?}" -f dir`,
		"kubectl delete pod web":             "name a manifest instead",
		"kubectl rollout status deploy/web":  `"apply" waits`,
		"kubectl rollout restart deploy/web": "--restart-stale",
		"set image deploy/web app=web:2":     "every container with that image",
	} {
		assert.Contains(t, answerLine(t, line), want, line)
	}
}

func TestLineWithUnknownFlagGetsNoCommand(t *testing.T) {
	answer := answerLine(t, "upgrade web ./chart --dry-rn")
	assert.Contains(t, answer, `did you mean "--dry-run"`)
	assert.NotContains(t, answer, "Use:")
}

func TestFurtherFilesAndManifestsAreNoChart(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("c.yaml", nil, 0o600))
	for _, line := range []string{
		"apply -f a.yaml b.yaml c.yaml",
		"diff web -f a.yaml ./c.yaml",
		"deploy -a web -f a.yaml b.yaml c.yaml",
		"apply api web -l team=a",
	} {
		answer := answerLine(t, line)
		assert.Contains(t, answer, "argument", line)
		assert.NotContains(t, answer, "Use:", line)
	}
}

func TestLineThatKeepsDependentsGetsNoCommand(t *testing.T) {
	assert.NotContains(t, answerLine(t, "uninstall web --cascade orphan"), "Use:")
	assert.Contains(t, answerLine(t, "uninstall web --cascade foreground"), "Use:")
}

func TestSecretsOfOneLineShareNoVariable(t *testing.T) {
	for _, tt := range []struct{ flags, want string }{
		{`--set-json {"password":"a"} --set-json {"token":"b"}`, `"${SET_JSON:?}" --set-json "${SET_JSON_2:?}"`},
		{"-f https://host?sig=a -f https://host?sig=b", `"${VALUES_URL:?}" --values "${VALUES_URL_2:?}"`},
		{"--set db.token=a,db_token=b", `"${DB_TOKEN:?}",db_token="${DB_TOKEN_2:?}"`},
		{"--set token=a --kube-token b", `"${TOKEN_2:?}" --token "$TOKEN"`},
		{"--set pwd=a", `"${PWD_2:?}"`},
	} {
		assert.Contains(t, answerLine(t, "upgrade web ./chart "+tt.flags), tt.want)
	}
}

func TestHabitsThatWaitOrCompareKeepTheirExitCodes(t *testing.T) {
	for line, want := range map[string]string{
		"rollout status deployment/web":                "status --watch --exit-code --timeout",
		"wait --for=condition=Ready pod/web":           "status --watch --exit-code --timeout",
		"diff upgrade web ./chart":                     "exits with 1 for differences",
		"diff upgrade web ./chart --detailed-exitcode": "Use: kubectl tazuna diff web",
		"diff old.yaml new.yaml":                       "--against",
	} {
		assert.Contains(t, answerLine(t, line), want, line)
	}
	assert.NotContains(t, answerLine(t, "deploy -a web -f dir --diff-run --diff-exit-status"), "Use:", "a dry run succeeds in spite of changes")
}

func TestHelmDiffLinesCarryOver(t *testing.T) {
	const passes = " --exit-code=false"
	for line, want := range map[string]string{
		"web ./chart --allow-unreleased":                                  passes,
		"web ./chart --detailed-exitcode":                                 "",
		"web ./chart --detailed-exitcode=false":                           passes,
		"web ./chart --set a=1 --detailed-exitcode":                       " --set a=1",
		"web ./chart --reuse-values --context 3":                          passes + " --reuse-values --context-lines 3",
		"--color web ./chart --reset-values -f a.yaml":                    passes + " --values a.yaml --color always",
		"--install -q -C 2 --kube-context prod web ./chart -n shop":       passes + " --context-lines 2 --context prod -n shop",
		"--output simple --dry-run=server --server-side auto web ./chart": passes,
		"--suppress Secret -D 0.5 -a x/v1 web ./chart":                    passes,
	} {
		_, command, _ := strings.Cut(answerLine(t, "diff upgrade "+line), "\nUse: kubectl tazuna ")
		assert.Equal(t, "diff web --chart ./chart --from helm"+want, command, line)
		assert.Equal(t, "it runs", answerLine(t, command))
	}
}

func TestNoFlagOfHelmDiffSwallowsAnArgument(t *testing.T) {
	const needless = `--allow-unreleased --color --detailed-exitcode --disable-openapi-validation --disable-validation --dry-run
		--include-crds --include-tests --insecure-skip-tls-verify --install --no-color --no-hooks --normalize-manifests --reuse-values
		--show-secrets --show-secrets-decoded --strip-trailing-cr --suppress-secrets -q --three-way-merge --debug`
	for flag := range strings.FieldsSeq(needless) {
		assert.Contains(t, answerLine(t, "diff upgrade "+flag+" web ./chart"), "Use: kubectl tazuna diff web --chart ./chart --from helm", flag)
	}
	const unpredicted = `--devel --enable-dns --reset-then-reuse-values --reset-values --skip-schema-validation --take-ownership
		--post-renderer,x --post-renderer-args,x --server-side,false`
	for flag := range strings.FieldsSeq(unpredicted) {
		answer := answerLine(t, "diff upgrade "+strings.ReplaceAll(flag, ",", " ")+" web ./chart")
		assert.Contains(t, answer, "diff --from helm has no equivalent", flag)
		assert.NotContains(t, answer, "Use:", flag)
	}
}

func TestVariablesOfHelmBecomeFlags(t *testing.T) {
	variables := map[string]string{"HELM_NAMESPACE": "shop", "HELM_KUBECONTEXT": "prod"}
	for flags, want := range map[string]string{
		"":                          "-n shop --context prod",
		"--context 3":               "-n shop --context prod --context-lines 3",
		"-n blog --kube-context qa": "-n blog --context qa",
		"--namespace=blog":          "--context prod --namespace blog",
	} {
		answer := answerWithVariables(t, "diff upgrade web ./chart --detailed-exitcode "+flags, variables)
		_, got, _ := strings.Cut(answer, "--chart ./chart --from helm ")
		assert.Equal(t, want, got, flags)
	}
}

func TestHelmListOfAllReleasesKeepsTheNextFlag(t *testing.T) {
	for line, want := range map[string]string{
		"list -n shop -a":             "status -n shop",
		"list -a -n shop":             "status -n shop",
		"list -a --kube-context prod": "status --context prod",
		"inspect -a web -n shop":      "status web -n shop",
	} {
		_, command, _ := strings.Cut(answerLine(t, line), "\nUse: kubectl tazuna ")
		assert.Equal(t, want, command, line)
	}
}

func TestFlagThatLacksItsValueGetsNoCommandToCopy(t *testing.T) {
	for line, want := range map[string]string{
		"uninstall web --kube-context":   "use --context with a value",
		"diff upgrade web ./c --version": "use --chart-version with a value",
		"delete -y -a":                   "use --manifest with a value",
		"upgrade web repo/web --version": "use --chart-version with a value",
	} {
		answer := answerLine(t, line)
		assert.Contains(t, answer, want, line)
		assert.NotContains(t, answer, "Use:", line)
	}
}
