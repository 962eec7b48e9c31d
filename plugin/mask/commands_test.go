package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

func TestGuessDoesntMaskACommandOfTheRun(t *testing.T) {
	b := shell.Builder{Program: "kubectl tazuna", Spelled: &shell.Commands{}}
	rollback := b.Plugin("rollback", "wiki", "-n", "wiki")
	m := Masker{commands: b.Spelled, secrets: NewSecrets("from-a-vault")}.With(AsSecret("wiki", "Zx81kkPq7Lm2"))
	for text, want := range map[string]string{
		"user wiki is refused\nNext: " + rollback:   "user <hidden> is refused\nNext: " + rollback,
		"run `" + rollback + "` as wiki":            "run `" + rollback + "` as <hidden>",
		"run: A=true " + rollback + " Zx81kkPq7Lm2": "run: A=true " + rollback + " <hidden>",
		"log: kubectl tazuna status wiki":           "log: kubectl tazuna status <hidden>",
		"Next: " + b.Plugin("logs", "from-a-vault"): "Next: kubectl tazuna logs <hidden>",
	} {
		assert.Equal(t, want, m.Scrub(text))
	}
	script := "first: " + rollback
	assert.Equal(t, Hidden, m.Scrub(script, AsSecret(script)))
}
