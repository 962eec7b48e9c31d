package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestValuesFilesHaveSecretsByNameAndLook(t *testing.T) {
	for values, want := range map[string][]string{
		`{"users": [{"name": "ann", "secretKey": "r7Kq2mXv94Lp"}]}`: {"r7Kq2mXv94Lp"},
		`{"auth": {"admin": "r7Kq2mXv94Lp"}}`:                       {"r7Kq2mXv94Lp"},
		`{"db": {"password": "plain-words"}}`:                       {"plain-words"},
		`{"db": {"password": 48291736}}`:                            {"48291736"},
		`{"db": {"password": "/run/secrets/db"}}`:                   nil,
		`{"secretStore": {"region": "eu-west-1"}}`:                  nil,
		`{"auth": {"existingSecret": "r7Kq2mXv94Lp"}}`:              nil,
		`{"api": {"token": "plain-words"}}`:                         nil,
		`{"build": "r7Kq2mXv94Lp"}`:                                 nil,
	} {
		assert.Equal(t, want, FindInValues(decode(t, values)), values)
	}
}

func TestChartSecretIsOnlyASourceWhereItWouldBeVisible(t *testing.T) {
	for text, want := range map[string]bool{
		`size: 1\npassword: plain-words\n`: false,
		`set -e\nlogin plain-words\n`:      true,
		`no copy`:                          false,
	} {
		body := decode(t, `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "orchard"}, "data": {"file": "`+text+`", "of": "admin orchard"}}`)
		secrets := NewChartSecrets([]string{"plain-words", "admin", "orchard"}, []map[string]any{body})
		assert.Equal(t, want, secrets.In("plain-words"), text)
		assert.False(t, secrets.In("admin orchard"), "a common word and a name")
	}
}

func TestNamedValuesOfConfigMapsAndVariables(t *testing.T) {
	for body, want := range map[string]map[string]string{
		`{"apiVersion": "v1", "kind": "Secret", "data": {"a": "Yg=="}}`: {"a": "b"},
		`{"apiVersion": "v1", "kind": "ConfigMap", "data": {"APP_KEY": "1", "MODE": "a", "auth.yaml": "a: b\ntoken: c\n", "secretName": "d"}}`: {
			"APP_KEY": "1", "token": "c",
		},
		`{"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"env": [{"name": "TOKEN", "value": "a"}, {"name": "ID", "value": "b"}]}]}}`: {
			"TOKEN": "a",
		},
		`{"apiVersion": "v1", "kind": "Service", "metadata": {"annotations": {"token": "a"}}}`: nil,
	} {
		assert.Equal(t, want, ListNamedValues(decode(t, body)), body)
	}
}
