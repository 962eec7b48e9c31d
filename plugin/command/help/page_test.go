package help

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHelpFillsOnlyParagraphs(t *testing.T) {
	page := &helpPage{columns: 12}
	page.addText("one\ntwo three four\n  a\n  b\nfive\nRules: c\n\nsix")
	assert.Equal(t, []string{"one two\nthree four\n  a\n  b\nfive\nRules: c\n\nsix"}, page.sections)
}

func TestBreakCommandKeepsArgumentsWhole(t *testing.T) {
	assert.Equal(t, []string{`  apply --yes \`, `      -f a.yaml \`, `      --message 'a b c d e' \`, `      [-k DIR]`},
		breakCommand(`  apply --yes -f a.yaml --message 'a b c d e' [-k DIR]`, 20, ` \`))
}
