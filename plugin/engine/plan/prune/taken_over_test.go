package prune

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTakenOver(t *testing.T) {
	const helm = `annotations: {meta.helm.sh/release-name: rel}`
	owned := func(manager, field, key string) string {
		return `, managedFields: [{manager: other}, {manager: ` + manager + `, fieldsV1: {"f:metadata": {"f:` + field + `": {"f:` + key + `": {}}}}}]`
	}
	for text, reason := range map[string]string{
		``:   "",
		helm: "it belongs to Helm now (meta.helm.sh/release-name: rel): it is kept and dropped from the record",
		helm + owned("helm", "annotations", "meta.helm.sh/release-name"):                                            "it belongs to Helm now (meta.helm.sh/release-name: rel): it is kept and dropped from the record",
		helm + owned("tazuna", "annotations", "meta.helm.sh/release-name"):                                          "", // the files have it
		helm + owned("tazuna", "annotations", "other"):                                                              "it belongs to Helm now (meta.helm.sh/release-name: rel): it is kept and dropped from the record",
		`labels: {applyset.kubernetes.io/part-of: ours}`:                                                            "",
		`labels: {applyset.kubernetes.io/part-of: x}`:                                                               "it belongs to another ApplySet now (applyset.kubernetes.io/part-of: x): it is kept and dropped from the record",
		`labels: {applyset.kubernetes.io/part-of: x}` + owned("tazuna", "labels", "applyset.kubernetes.io/part-of"): "", // the label of another, deleted record
		`labels: {kapp.k14s.io/app: "1"}`:                                                                           "it belongs to kapp now (kapp.k14s.io/app: 1): it is kept and dropped from the record",
	} {
		if text != "" {
			text = ", " + text
		}
		c := candidate(t, `{apiVersion: v1, kind: A, metadata: {name: a`+text+`}}`)
		c.Entry.Label = "ours"
		got := TakenOver{Manager: "tazuna"}.Keep(c)
		if reason == "" {
			assert.Nil(t, got, text)
		} else if assert.NotNil(t, got, text) {
			assert.Equal(t, reason, got.Reason)
			assert.True(t, got.Forget)
		}
	}
}
