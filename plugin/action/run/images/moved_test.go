package images

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

func TestMovedWorkloadKeepsItsImage(t *testing.T) {
	pod := func(name, image string) map[string]any {
		containers := []any{map[string]any{"name": name, "image": image}}
		return map[string]any{"apiVersion": "v1", "kind": "Pod", "spec": map[string]any{"containers": containers}}
	}
	overrides := []override.Item{{Flag: override.FlagImage, Key: "web", Value: "web:3"}}
	for name, c := range map[string]struct {
		live, desired map[string]any
		isRefused     bool
	}{
		"the same image":      {pod("a", "web:1"), pod("a", "web:1"), false},
		"another registry":    {pod("a", "mirror.example/web:1"), pod("a", "web:1"), true},
		"a digest":            {pod("a", "web:1@sha256:ab"), pod("a", "web:1"), true},
		"an override":         {pod("a", "web:2"), pod("a", "web:3"), false},
		"a new container":     {pod("a", "web:2"), pod("b", "api:1"), false},
		"another tag":         {pod("a", "web:2"), pod("a", "web:1"), true},
		"another name":        {pod("a", "fork:2"), pod("a", "web:1"), true},
		"a renamed container": {pod("a", "web:2"), pod("b", "web:1"), true},
	} {
		assert.Equal(t, c.isRefused, CheckMoved(c.live, c.desired, overrides) != nil, name)
	}
}
