package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMessagesKeepTheNamesOfKnownObjects(t *testing.T) {
	secret := decodeValues(t, `{apiVersion: v1, kind: Secret, metadata: {namespace: lo, name: keycloak-database},
		stringData: {user: keycloak, name: database, password: "keycloak-database!42"}}`)
	workload := decodeValues(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: lo, name: keycloak}}`)
	masker := Default().With(secret, workload)
	masker.Secrets = masker.Secrets.With(NewSecrets("another-secret"))

	for text, want := range map[string]string{
		"Secret lo/keycloak-database: changed":  "Secret lo/keycloak-database: changed",
		"it reads Secret keycloak-database.":    "it reads Secret keycloak-database.",
		"Deployment.apps lo/keycloak restarts":  "Deployment.apps lo/keycloak restarts",
		"Deployment keycloak: user keycloak":    "Deployment keycloak: user <hidden>",
		"login keycloak-database":               "login <hidden>-<hidden>",
		"Secret lo/database-keycloak":           "Secret lo/<hidden>-<hidden>",
		"Password keycloak":                     "Password <hidden>",
		"Secret keycloak-database!42 is denied": "Secret <hidden> is denied",
	} {
		assert.Equal(t, want, masker.Scrub(text), text)
	}
	assert.True(t, masker.Secrets.In("Secret lo/keycloak-database"), "values of objects are masked and hashed as before")
}
