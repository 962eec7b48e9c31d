package remote

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// says returns a Platform that gives fixed answers in the newest format.
func says(answers map[string]string) Platform {
	return Platform{Container: pod, Runner: &scripted{answer: func(command []string, _ string) (Output, error) {
		for words, answer := range answers {
			if strings.Join(command[1:], " ") == words {
				return Output{Stdout: []byte(answer)}, nil
			}
		}
		return Output{Code: 1, Stderr: []byte(`Error: unknown command`)}, nil
	}}}
}

// newestApplication returns an application with texts that contain a secret. S stands for the
// secret.
func newestApplication() map[string]any {
	text := "near S there"
	condition := map[string]any{"status": "False", "reason": text, "message": text}
	return map[string]any{
		"report": map[string]any{
			"currentVersion": text, "removeError": text, "removed": false,
			"current": map[string]any{
				"version": text, "configured": condition, "hooksProcessed": condition, "manifestsApplied": condition, "installed": condition,
				"acceptedValues": map[string]any{"a": "S", "S": 1}, "appliedValues": map[string]any{"list": []any{map[string]any{"a": "S"}}},
				"decision": map[string]any{"enabled": false, "reason": text, "message": text},
			},
			"candidate": map[string]any{"version": text, "blocked": text, "step": text, "reason": text, "message": text},
			"notified":  map[string]any{"S": text},
		},
		"observed": map[string]any{
			"Health": map[string]any{"State": text, "Message": text}, "URLs": []any{map[string]any{"URL": "https://S/", "Description": text}},
			"Tracking":    map[string]any{"completed": 1, "report": map[string]any{"operations": []any{map[string]any{"name": text, "S": text, "id": "S"}}}},
			"HookFailure": map[string]any{"Hook": text, "Reason": text, "Message": text, "Since": text},
		},
		"info": map[string]any{
			"name": "shop", "namespace": "demo", "path": text, "running": true, "hooks": []any{text}, "digests": map[string]any{"S": text},
			"definition": map[string]any{"name": text, "version": text, "stage": text, "disableOptions": map[string]any{"messages": map[string]any{"en": text}}},
			"repository": map[string]any{"name": text, "repository": text, "login": "S", "scheme": text, "ca": text},
			"values":     map[string]any{"a": "S", "S": "b"},
		},
		"lanes": []any{map[string]any{"queue": text, "state": text, "failure": text}},
		"later": map[string]any{"S": text},
	}
}

// places lists the fields with credentials or settings in all formats.
var places = map[string]func(of map[string]any, secret string){
	"accepted settings":     func(of map[string]any, s string) { put(of, s, "report", "current", "acceptedValues", "password") },
	"settings of a release": func(of map[string]any, s string) { put(of, s, "report", "current", "appliedValues", "deep", "token") },
	"values":                func(of map[string]any, s string) { put(of, s, "info", "values", "internal", "apiKey") },
	"the URL of a database": func(of map[string]any, s string) {
		put(of, "db://"+url.UserPassword("shop", s).String()+"@db", "info", "values", "database")
	},
	"the repository":       func(of map[string]any, s string) { put(of, s, "info", "repository", "password") },
	"docker's credentials": func(of map[string]any, s string) { put(of, s, "info", "repository", "dockercfg") },
}

func put(of map[string]any, value string, path ...string) {
	for _, key := range path[:len(path)-1] {
		if of[key] == nil {
			of[key] = map[string]any{}
		}
		of = of[key].(map[string]any)
	}
	of[path[len(path)-1]] = value
}

// A secret from any of these fields must not occur anywhere in an answer.
func TestNewestFormatLeaksNoSecrets(t *testing.T) {
	for place, put := range places {
		t.Run(place, func(t *testing.T) { checkNewest(t, put, "Kq7vXw2LpR9s") })
	}
}

// FuzzNewest tests the same fields with random secrets.
func FuzzNewest(f *testing.F) {
	f.Add("Kq7vXw2LpR9s")
	f.Add(`it's "so" <secret>`)
	f.Fuzz(func(t *testing.T, secret string) {
		if len(strings.TrimSpace(secret)) < 8 || strings.Contains("hidden value not shown near there", secret) || secret != strings.ToValidUTF8(secret, "") {
			t.Skip("the secret is part of the mask text or of another value")
		}
		for _, put := range places {
			checkNewest(t, put, secret)
		}
	})
}

func checkNewest(t *testing.T, put func(map[string]any, string), secret string) {
	t.Helper()
	one := fill(newestApplication(), secret).(map[string]any)
	put(one, secret)
	encode := func(value any) string {
		data, err := json.Marshal(value)
		require.NoError(t, err)
		return string(data)
	}
	text := "near " + secret
	lane := map[string]any{
		"inFlight": map[string]any{"hook": text, "kind": text, "runningFor": text},
		"waiting":  map[string]any{"count": 3, "items": []any{map[string]any{"hook": text, "kind": text, "age": text}}},
		"failure":  map[string]any{"hook": text, "error": text, "nextRetry": text, "attempts": 2},
	}
	node := map[string]any{
		"version": text, "order": 1, "decision": map[string]any{"kind": text, "reason": text, "message": text}, "output": text, "converged": true,
		"dependencies": map[string]any{text: map[string]any{"constraint": text}}, "subscriptions": []any{text},
	}
	p := says(map[string]string{
		"packages dump":                                encode(map[string]any{"apps": map[string]any{"demo.shop": one}, "modules": map[string]any{}}),
		"packages queue dump -o json":                  encode(map[string]any{"lanes": map[string]any{"demo.shop": map[string]any{"main": lane, text: lane}}}),
		"packages queue dump -o json --name demo.shop": encode(map[string]any{"lanes": map[string]any{"demo.shop": map[string]any{"main": lane}}}),
		"packages scheduler dump":                      encode(map[string]any{"nodes": map[string]any{"demo.shop": node, text: node}}),
		"packages snapshots demo.shop": encode(map[string]any{text: map[string]any{text: map[string]any{"snapshot": []any{
			map[string]any{"filterResult": map[string]any{text: text}, "object": map[string]any{"kind": "ConfigMap", "data": map[string]any{text: text}}},
		}}}}),
	})
	for _, path := range []string{
		"packages/dump", "packages/dump?name=demo.shop", "queues/dump", "queues/dump?name=demo.shop",
		"scheduler/dump", "scheduler/dump?name=demo.shop", "packages/snapshots/demo.shop",
	} {
		where, err := url.Parse(debug.Prefix + path)
		require.NoError(t, err)
		status, body, err := p.Get(t.Context(), where.Path, where.Query())
		require.NoError(t, err, path)
		require.Equal(t, 200, status, path)
		var shown any
		require.NoError(t, json.Unmarshal(body, &shown))
		walk(shown, func(text string) { assert.NotContains(t, text, secret, path) })
	}
}

// fill replaces S by the secret.
func fill(value any, secret string) any {
	switch v := value.(type) {
	case map[string]any:
		filled := map[string]any{}
		for key, inner := range v {
			if key == "S" {
				key = secret
			}
			filled[key] = fill(inner, secret)
		}
		return filled
	case []any:
		filled := make([]any, len(v))
		for i, inner := range v {
			filled[i] = fill(inner, secret)
		}
		return filled
	case string:
		return strings.ReplaceAll(v, "S", secret)
	}
	return value
}

func walk(value any, visit func(string)) {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			visit(key)
			walk(inner, visit)
		}
	case []any:
		for _, inner := range v {
			walk(inner, visit)
		}
	case string:
		visit(v)
	}
}

// An answer without a known key isn't shown. The error names the version of Deckhouse.
func TestUnknownFormatIsHidden(t *testing.T) {
	const strange = `{"state": {"password": "hunter2"}, "demo.shop": {"settings": "hunter2"}}`
	p := says(map[string]string{
		"version":       "deckhouse v2.0.0-rc.1 (addon-operator v2, Golang go2)\n",
		"packages dump": strange, "packages queue dump -o json": strange,
		"packages scheduler dump": strange, "packages render demo.shop": "a: hunter2", "packages snapshots demo.shop": strange,
	})
	for path, command := range map[string]string{
		"packages/dump": "dump", "packages/dump?name=demo.shop": "dump", "queues/dump": "queue dump -o json",
		"scheduler/dump": "scheduler dump", "packages/render/demo.shop": "render demo.shop", "packages/snapshots/demo.shop": "snapshots demo.shop",
	} {
		where, err := url.Parse(debug.Prefix + path)
		require.NoError(t, err)
		_, body, err := p.Get(t.Context(), where.Path, where.Query())
		require.ErrorContains(t, err, "Deckhouse v2.0.0-rc.1 responded in a format that this version of kubectl tazuna doesn't support", path)
		require.ErrorContains(t, err, "Use a newer kubectl tazuna", path)
		require.ErrorContains(t, err, "-- deckhouse-controller packages "+command, path)
		assert.NotContains(t, err.Error(), "hunter2")
		assert.Empty(t, body)
	}
}
