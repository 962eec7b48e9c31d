package schema

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// These tests cover problems that users of the platform have reported.

func TestUndeclaredSettingIsRefused(t *testing.T) {
	s := settings(t, "type: object\nproperties:\n  replicas: {type: integer}\n")
	assert.EqualError(t, s.Validate(t.Context(), value(t, "{replica: 2}"), Check{}),
		"settings: replica: forbidden property, not declared in the settings schema; did you mean replicas? (openapi/settings.yaml:1)")
}

func TestImmutableSettingCannotChange(t *testing.T) {
	applied := value(t, "{class: a}")
	with := func(fallback string) *Schema {
		return settings(t, "properties:\n  class: {type: string, default: "+fallback+", x-deckhouse-immutable: true}\n")
	}
	s := with("a")
	assert.Error(t, s.Frozen(applied, s.Default(value(t, "{class: b}"))))
	assert.NoError(t, s.Frozen(applied, s.Default(nil)), "a missing setting has its default, which equals the applied value")
	s = with("b")
	assert.Error(t, s.Frozen(applied, s.Default(nil)), "a missing setting has its default, which differs from the applied value")
}

func TestDefaultsOfPatternProperties(t *testing.T) {
	s := settings(t, "patternProperties:\n  \".*\": {type: object, properties: {x: {type: integer, default: 1}}}\n")
	assert.Equal(t, value(t, "{k: {x: 1}}"), s.Default(value(t, "{k: {}}")))
}

func TestUndeclaredFieldsInItems(t *testing.T) {
	s := settings(t, "properties:\n  l: {type: array, items: {type: object, properties: {a: {type: array, items: {type: object, properties: {b: {}}}}}}}\n")
	assert.ErrorContains(t, s.Validate(t.Context(), value(t, "{l: [{a: [{c: 1}]}]}"), Check{}), "l[0].a[0].c: forbidden property")
	assert.ErrorContains(t, s.Validate(t.Context(), value(t, "{l: [{c: 1}]}"), Check{}), "l[0].c: forbidden property")
}

func TestDefaultOfAList(t *testing.T) {
	s := settings(t, "properties:\n  l: {type: array, default: [a], items: {type: string}}\n  m: {type: array, default: [{}]}\n")
	assert.Equal(t, value(t, "{l: [], m: [{}]}"), s.Default(value(t, "{l: []}")), "an empty list isn't replaced by its default")
	assert.Equal(t, value(t, "{l: [a], m: [1]}"), s.Default(value(t, "{m: [1]}")), "a list without a schema for its items isn't changed")
}
