package controller

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMistakesInPlatformValuesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"":                               "",
		"own: {a: 1}":                    "",
		"applications: {ingressClass: a": "platform.yaml",
		"- a":                            "mapping",
	} {
		if _, err := parsePlatform(map[string]string{PlatformKey: text}); want == "" {
			assert.NoError(t, err, text)
		} else {
			assert.ErrorContains(t, err, want)
		}
	}
	_, err := parsePlatform(map[string]string{"platform.yml": "a: 1"})
	assert.EqualError(t, err, "wanted the key platform.yaml, found platform.yml")
}
