package mask

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func nest(key string, value any) map[string]any {
	first, rest, isNested := strings.Cut(key, ".")
	if isNested {
		value = nest(rest, value)
	}
	return map[string]any{first: value}
}

func TestAFlagIsJudgedByItsWholeKey(t *testing.T) {
	for assignment, isHidden := range map[string]bool{
		"secrets.smtp=correct horse":                   true,
		"auth.ldap=hunter2":                            true,
		"db.password=postgres":                         true,
		"stripeKey=sk_test_0a1b2c3d4e":                 true,
		"hook.token=https://chat.example/Kq7vXw2LpR9s": true,
		"auth.type=Kq7vXw2LpR9s":                       true,
		"ingress.tlsSecret=shop-tls":                   false,
		"auth.existingSecret=db-login":                 false,
		"auth.secretName=db-login":                     false,
		"auth.secretKeys.passwordKey=db-password":      false,
		"auth.mode=oidc-strict":                        false,
		"clientAuth=required":                          false,
		"proxy.auth-url=https://login.example/check":   false,
		"authentik.logLevel=debug":                     false,
		"auth.handler=org.example.auth.PlainHandler":   false,
		"sortKey=name":                                 false,
		"tokenSeconds=3600":                            false,

		"api.authHeader=Basic YWRtaW46UzNjcjN0UGFzczk5": true,
		"otlp.authorizationHeader=Bearer sesame":        true,
		"otlp.authHeader=Api-Key sesame":                true,
		"auth.provider=github Xk3pQ9zL7wq2":             true,
		"api.authHeader=X-Auth-Token":                   false,
		"api.authHeader=X-User, X-Email":                false,
		"api.authHeader=Bearer ${TOKEN}":                false,
		"auth.scopes=openid profile email":              false,
		"auth.realm=Basic Realm":                        false,

		"secrets.vercelBypass=Xk3pQ9zL7wq2":       true,
		"secrets.vercelBypass=correct horse":      true,
		"secrets.ghost=Xk3pQ9zL7wq2":              true,
		"secrets.ghost=correct horse":             true,
		"secrets.image=Xk3pQ9zL7wq2":              true,
		"tokens.ghost=0f3a9c77d1e2":               true,
		"vercelBypass=Xk3pQ9zL7wq2":               true,
		"secrets.namespace=shop":                  false,
		"secrets.dbHost=db.c9akciq32.example.com": false,
		"secrets.DB_HOST=postgres":                false,
		"auth.dbhost=postgres":                    false,
		"auth.host=login-7f9c8d6b5":               false,
		"auth.publicKey=Xk3pQ9zL7wq2":             false,
		"proxyBypass=localhost":                   false,
		"proxyBypass=*.Corp.example,10.0.0.1":     false,
	} {
		key, value, _ := strings.Cut(assignment, "=")
		assert.Equal(t, isHidden, len(FindInFlags(nest(key, value), nil)) > 0, assignment)
	}
}

func TestAFlagThatReachesASecretIsHiddenUnlessItIsAName(t *testing.T) {
	flags := nest("auth.tokenType", "my-own-words")
	assert.Empty(t, FindInFlags(flags, nil))
	assert.Equal(t, []string{"my-own-words"}, FindInFlags(flags, []map[string]any{newSecret("a", map[string]any{"b": "my-own-words"})}))
	assert.Empty(t, FindInFlags(nest("password", "shopfront"), []map[string]any{newPod(map[string]any{"image": "team/shopfront:2"})}))
}

func TestEveryFieldOfACustomResourceIsJudged(t *testing.T) {
	for assignment, isHidden := range map[string]bool{
		"password=hunter":                              true,
		"values.grafana.adminPassword=hunter":          true,
		"values.oauth.client_secret=my-own-word":       true,
		"values.secrets.smtp=Kq7vXw2LpR9s":             true,
		"values.api.authHeader=Basic YWRtaW46UzNjcjN0": true,
		"values.api.authHeader=X-Auth-Token":           false,
		"passwordSecretRef.name=db-login":              false,
		"passwordSecretRef.key=password":               false,
		"credentialsSecret=db-login":                   false,
		"tls.secretName=shop-tls":                      false,
		"auth.type=scram-sha-512":                      false,
		"clientAuth=required":                          false,
		"encryptedData.password=AgBy3i4OJSWK":          false,
	} {
		key, value, _ := strings.Cut(assignment, "=")
		body := map[string]any{"apiVersion": "example.com/v1", "kind": "Release", "spec": nest(key, value)}
		assert.Equal(t, isHidden, !object.Equal(body, Masker{}.One(body)), assignment)
		assert.Equal(t, isHidden, len(Hasher{}.Hidden(body)) > 0, assignment)
	}
}

func TestAReferenceOnlyExemptsItsOwnFields(t *testing.T) {
	for values, want := range map[string]string{
		"adminSecret: {create: true, secretName: grafana-admin, username: admin, password: Xk3pQ9zL7wq7}": "adminSecret.password",
		"adminSecret: {secretName: grafana-admin, password: hunter}":                                      "adminSecret.password",
		"adminSecret: {secretName: grafana-admin, data: {token: hunter}}":                                 "adminSecret.data.token",
		"s3Secret: {create: true, secretName: s3, secretKey: hunter}":                                     "s3Secret.secretKey",
		"smtp: {name: mail, key: smtp, password: hunter}":                                                 "smtp.password",
		"apiKey: {name: ci, key: Xk3pQ9zL7wq7}":                                                           "apiKey.key",
		"db: {secretKey: login, remoteRef: {key: db}, password: hunter}":                                  "db.password",
		"passwordSecret: {secretName: login, password: Xk3pQ9zL7wq7}":                                     "passwordSecret.password",
		"passwordSecret: {secretName: login, password: key-in-the-secret}":                                "",
		"adminSecret: {secretName: login, secretKey: admin, tokenKey: api-token, userKey: user}":          "",
		"password: {name: login-7f9c8d6b5, key: admin, kind: Secret}":                                     "",
		"password: {name: login, key: admin, namespace: pr-a1b2c3d}":                                      "",
		"data: [{secretKey: password1, remoteRef: {key: prod/db, property: password}}]":                   "",
	} {
		body := decodeValues(t, "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, spec: {values: {"+values+"}}}")
		var hashed []string
		for _, path := range (Hasher{}).Hidden(body) {
			hashed = append(hashed, strings.Join(path[2:], "."))
		}
		assert.Equal(t, want, strings.Join(hashed, " "), values)
		assert.Equal(t, want == "", object.Equal(body, Masker{}.One(body)), values)
	}
}
