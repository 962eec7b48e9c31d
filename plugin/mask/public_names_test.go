package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMessagesKeepTheNamesOfKnownObjects(t *testing.T) {
	secret := decodeValues(t, `{apiVersion: v1, kind: Secret, metadata: {namespace: lo, name: keycloak-database},
		stringData: {user: keycloak, name: database, password: "keycloak-database!42"}}`)
	workload := decodeValues(t, `{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: lo, name: keycloak},
		spec: {template: {spec: {containers: [{name: main, image: "team/keycloak:26"}]}}}}`)
	masker := Masker{}.With(secret, workload)
	masker.secrets = masker.secrets.With(NewSecrets("another-secret"))

	for text, want := range map[string]string{
		"Secret lo/keycloak-database: changed":    "Secret lo/keycloak-database: changed",
		"it reads Secret keycloak-database.":      "it reads Secret keycloak-database.",
		"Deployment.apps lo/keycloak restarts":    "Deployment.apps lo/keycloak restarts",
		"port-forward deployment/keycloak 80":     "port-forward deployment/keycloak 80",
		"keycloak-5d8f-x2 pulls team/keycloak:26": "keycloak-5d8f-x2 pulls team/keycloak:26",
		"Your password is keycloak":               "Your password is <hidden>",
		"login ann:keycloak":                      "login ann:<hidden>",
		"mysql -pkeycloak":                        "mysql -p<hidden>",
		"Secret lo/database-keycloak":             "Secret lo/<hidden>-<hidden>",
		"Password keycloak":                       "Password <hidden>",
		"Secret keycloak-database!42 is denied":   "Secret <hidden> is denied",
	} {
		assert.Equal(t, want, masker.Scrub(text), text)
	}
	assert.True(t, masker.secrets.In("Secret lo/keycloak-database"), "values of objects are masked and hashed as before")
}
