package builder

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// serverOptions are the connection settings for a registry or a chart repository.
type serverOptions struct {
	username, password string
	// usernameEnv and passwordEnv are names of environment variables that replace
	// username and password.
	usernameEnv, passwordEnv string
	caFile                   string
	insecure, plainHTTP      bool
}

// serverFields returns the YAML fields of serverOptions.
func serverFields(r config.Reader, o *serverOptions) []yamlio.Field {
	text := func(into *string) func(*yamlio.Node, string) {
		return func(v *yamlio.Node, at string) { *into = r.Text(v, at) }
	}
	return []yamlio.Field{
		{Key: "plainHTTP", Read: func(v *yamlio.Node, at string) { o.plainHTTP = r.Bool(v, at) }},
		{Key: "insecureSkipVerify", Read: func(v *yamlio.Node, at string) { o.insecure = r.Bool(v, at) }},
		{Key: "caFile", Read: func(v *yamlio.Node, at string) { o.caFile = r.Path(v, at) }},
		{Key: "auth", Read: func(v *yamlio.Node, at string) {
			r.Mapping(v, at,
				yamlio.Field{Key: "username", Read: text(&o.username)},
				yamlio.Field{Key: "password", Read: func(v *yamlio.Node, at string) {
					o.password = r.Text(v, at)
					r.Warn(v, at, "anyone who can read this file can read the password: use passwordEnv to name an environment variable")
				}},
				yamlio.Field{Key: "usernameEnv", Read: text(&o.usernameEnv)},
				yamlio.Field{Key: "passwordEnv", Read: text(&o.passwordEnv)},
			)
		}},
	}
}

// credentials returns username and password. Both are empty if the options have none.
func (o serverOptions) credentials(lookup func(string) (string, bool)) (username, password string, err error) {
	username = o.username
	password = o.password
	for _, v := range []struct {
		name string
		into *string
	}{{o.usernameEnv, &username}, {o.passwordEnv, &password}} {
		if v.name == "" {
			continue
		}
		*v.into, err = readVariable(lookup, v.name)
		if err != nil {
			return "", "", fmt.Errorf("auth: %w", err)
		}
	}
	return username, password, nil
}

// readVariable reads an environment variable. The variable must be set but may be empty.
func readVariable(lookup func(string) (string, bool), name string) (string, error) {
	if lookup != nil {
		if value, ok := lookup(name); ok {
			return value, nil
		}
	}
	return "", markUnavailable(fmt.Errorf("the environment variable %s is not set", name), true)
}
