package lint

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

func TestCheckBuilt(t *testing.T) {
	const images = ".Application.Package.Images"
	for name, c := range map[string]struct{ image, source, want string }{
		"built":                {"{{ " + images + ".db }}", "db", ""},
		"not built":            {"{{ " + images + ".myWeb }}", "my-web", "error images/my-web, error templates/a.yaml"},
		"behind a condition":   {"a{{ if .Values.x }}{{ index " + images + " `web` }}{{ end }}", "web", "error images/web"},
		"a computed name":      {"'{{ index " + images + " (lower `WEB`) }}'", "web", "warning images/web, error templates/a.yaml"},
		"a misspelt name":      {"{{ " + images + ".bd }}", "db", "error templates/a.yaml, warning templates/a.yaml:4"},
		"a fallback":           {"{{ " + images + ".web | default `a` }}", "db", "warning templates/a.yaml:4"},
		"an unused source":     {"a", "web", "warning images/web"},
		"needs other settings": {"{{ " + images + ".web }}{{ fail `no` }}", "web", "error images/web, warning templates"},
	} {
		b, _, err := bundle.Read(fstest.MapFS{
			"package.yaml":                       {Data: []byte("apiVersion: v1\ntype: Application\nname: shop\n")},
			"images_digests.json":                {Data: []byte(`{"db": "` + digest + `"}`)},
			"images/" + c.source + "/Dockerfile": {},
			"templates/a.yaml":                   {Data: []byte("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: a, image: " + c.image + " }]}\n")},
		})
		require.NoError(t, err)
		var got []string
		for _, f := range CheckBuilt(t.Context(), b, mask.New(nil)) {
			got = append(got, string(f.Severity)+" "+f.Place())
		}
		assert.Equal(t, c.want, strings.Join(got, ", "), name)
	}
}
