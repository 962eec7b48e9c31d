package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachProgramGetsTheClusterInItsOwnSpelling(t *testing.T) {
	b := Builder{Program: "kubectl tazuna", Flags: []Flag{
		{"kubeconfig", "config"}, {"context", "my prod"}, {"insecure-skip-tls-verify", ""}, {"token", TokenVariable},
	}}
	context := Quote("my prod")
	flags := " --kubeconfig config --context " + context + ` --insecure-skip-tls-verify --token "$TOKEN"`
	assert.Equal(t, "kubectl tazuna status web"+flags, b.Plugin("status", "web"))
	assert.Equal(t, "flux suspend helmrelease web"+flags, b.Flux("suspend", "helmrelease", "web"))
	assert.Equal(t, "kubectl exec web"+flags+" -- ls", b.Kubectl("exec", "web", "--", "ls"))
	assert.Equal(t, "helm status web --kubeconfig config --kube-context "+context+` --kube-insecure-skip-tls-verify --kube-token "$TOKEN"`,
		b.Helm("status", "web"))
	assert.Equal(t, b, b.WithContext("other"))
	assert.Equal(t, "kubectl get pods --context other", b.WithoutCluster().WithContext("other").Kubectl("get", "pods"))
}

func TestProgramThatLacksAFlagGetsNoCommand(t *testing.T) {
	b := Builder{Flags: []Flag{{"user", "admin"}, {"as-user-extra", "a"}, {"as-user-extra", "b"}}}
	assert.Equal(t, "Helm's command `rollback web 1`. It has no flag for --user or --as-user-extra, "+
		"so select the cluster and the user with a kubeconfig", b.Helm("rollback", "web", "1"))
	assert.Empty(t, FindCommands("run: "+b.Flux("suspend", "helmrelease", "web")))
}

func TestCommandIsFoundByItsPlaceInAMessage(t *testing.T) {
	for text, want := range map[string]string{
		"Next: kubectl tazuna rollback first -n in --context the\nmore": "kubectl tazuna rollback first -n in --context the",
		"use: kubectl tazuna state unlock shop; then wait":              "kubectl tazuna state unlock shop",
		"run: A=true kubectl-tazuna destroy a -f . --prune":             "A=true kubectl-tazuna destroy a -f . --prune",
		`  kubectl patch a/b -p '{"a": 1, "b": 2}'. Then wait`:          `kubectl patch a/b -p '{"a": 1, "b": 2}'`,
		"or `helm rollback it to` helps":                                "helm rollback it to",
		`see "kubectl get a --token "$TOKEN" --as b" and "c"`:           `kubectl get a --token "$TOKEN" --as b`,
		"suspend Flux: flux suspend helmrelease a -n b":                 "flux suspend helmrelease a -n b",
		"note: kubectl owns three of these fields":                      "",
		"remove it with kubectl edit":                                   "",
	} {
		got := ""
		for _, span := range FindCommands(text) {
			got += text[span.From:span.To]
		}
		assert.Equal(t, want, got, text)
	}
}
