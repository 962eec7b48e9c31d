package yamlio

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
)

// readAsKubectl reads a stream with the decoder that kubectl uses for -f.
func readAsKubectl(text string) ([]any, error) {
	var values []any
	for decoder := utilyaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096); ; {
		var value any
		switch err := decoder.Decode(&value); {
		case errors.Is(err, io.EOF):
			return values, nil
		case err != nil:
			return nil, err
		case value != nil:
			values = append(values, floats(value))
		}
	}
}

// requireSameAsKubectl reports whether both readers accept a text. It fails if they return
// different objects, or if only one accepts the text without a documented reason.
func requireSameAsKubectl(t *testing.T, text string) bool {
	t.Helper()
	want, kubectlErr := readAsKubectl(text)
	set, err := Load(strings.NewReader(text), "f.yaml")
	if kubectlErr != nil {
		// A value that a merge key overrides is never converted, so it may be invalid.
		if !strings.Contains(text, "<<: ") || !strings.Contains(kubectlErr.Error(), "!!") {
			require.Error(t, err, "kubectl refuses it: %v\n%s", kubectlErr, text)
		}
		return false
	}
	if refused, ok := errors.AsType[*Error](err); ok {
		for _, f := range refused.Findings {
			require.Regexp(t, "is defined twice|the plain key .* is read as the boolean", f.Text, text)
		}
		return false
	}
	var got []any
	for _, o := range set.Objects {
		got = append(got, floats(o.Body))
		requireReadsBack(t, o)
	}
	require.Equal(t, want, got, text)
	return true
}

func TestEveryScalarIsReadAsInKubectl(t *testing.T) {
	for _, scalar := range scalars() {
		for _, tag := range tags() {
			requireSameAsKubectl(t, configMap("  x: "+tag+scalar+"\n"))
			if scalar != "<<" {
				requireSameAsKubectl(t, configMap("  "+tag+scalar+": x\n"))
			}
		}
	}
}

// TAZUNA_TEST_SEED selects other streams.
func TestRandomStreamsAreReadAsInKubectl(t *testing.T) {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TAZUNA_TEST_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	const streams = 3000
	accepted := 0
	for i := range uint64(streams) {
		g := &generator{Rand: rand.New(rand.NewPCG(seed, i))}
		if requireSameAsKubectl(t, g.stream()) {
			accepted++
		}
	}
	require.Greater(t, accepted, streams/2, "most streams are compared")
}

func tags() []string {
	return []string{"", "! ", "!!str ", "!!int ", "!!float ", "!!bool ", "!!null ", "!!binary ", "!!timestamp ", "!own "}
}

// generator writes random YAML.
type generator struct {
	*rand.Rand
	// mappings are the anchors of the finished mappings in this document, and anchors all of them.
	anchors, mappings []string
}

func (g *generator) pick(options ...string) string { return options[g.IntN(len(options))] }

func (g *generator) stream() string {
	text := g.pick("", "", "---\n", "# comment\n---\n", byteOrderMark)
	for i := range 1 + g.IntN(2) {
		if g.anchors, g.mappings = nil, nil; i > 0 {
			text += g.pick("---\n", "--- # next\n", "...\n---\n", "---\n---\n")
		}
		text += "apiVersion: v1\nkind: A\nmetadata: {name: a}\nspec:" + g.mapping("  ", 2)
	}
	text = strings.TrimSuffix(text, g.pick("", "\n"))
	return strings.ReplaceAll(text, "\n", g.pick("\n", "\n", "\r\n"))
}

func (g *generator) mapping(indent string, depth int) string {
	text := "\n"
	for i := range 1 + g.IntN(4) {
		switch n := g.IntN(8); {
		case n == 0 && len(g.mappings) > 0:
			first, second := g.pick(g.mappings...), g.pick(g.mappings...)
			text += indent + "<<: " + g.pick(first, "["+first+", "+second+"]", "{k1: merged}") + "\n"
		case n == 1:
			text += indent + g.pick(scalars()...) + ": key\n"
		default:
			text += fmt.Sprintf("%sk%d:%s", indent, i, g.value(indent+"  ", depth-1))
		}
	}
	return text
}

// value returns the text after a colon or a dash, up to the end of its last line.
func (g *generator) value(indent string, depth int) string {
	name := fmt.Sprintf("a%d", g.Uint32())
	switch n := g.IntN(10); {
	case n < 3 && depth >= 0:
		text := " &" + name + g.mapping(indent, depth)
		g.anchors, g.mappings = append(g.anchors, "*"+name), append(g.mappings, "*"+name)
		return text
	case n == 3 && depth >= 0:
		return "\n" + indent + "-" + g.value(indent+"  ", depth-1) + indent + "-" + g.value(indent+"  ", depth-1)
	case n == 4 && len(g.anchors) > 0:
		return " " + g.pick(g.anchors...) + "\n"
	case n == 5:
		return " " + g.pick("|", "|-", "|+", ">", ">-") + "\n" + indent + g.scalar() + g.pick("\n", "\n\n") + indent + "if ! x # y\n" + g.pick("", "\n")
	case n == 6:
		return " [" + g.scalar() + ", {k: " + g.scalar() + "}]\n"
	}
	g.anchors = append(g.anchors, "*"+name)
	return " &" + name + " " + g.scalar() + g.pick("", " # comment") + "\n"
}

func (g *generator) scalar() string {
	text := g.pick(scalars()...)
	switch g.IntN(20) {
	case 0:
		return g.pick(tags()...) + text
	case 1, 2:
		return "'" + text + "'"
	case 3, 4:
		return strconv.QuoteToASCII(text + g.pick("", "\t", "\u0092"))
	case 5, 6, 7:
		return "1" + g.pick("", ".", "_", "e", "x", "-") + g.pick("0", "9", "1f", "07") + g.pick("", "e2", "000000000000000000")
	}
	return text
}
