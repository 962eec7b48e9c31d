package registry

import (
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFromEnvironment(t *testing.T) {
	helm := "/home/me/.config/helm"
	switch runtime.GOOS {
	case "darwin":
		helm = "/home/me/Library/Preferences/helm"
	case "windows":
		helm = "/data/helm"
	}
	for name, tt := range map[string]struct {
		env   map[string]string
		cache string
		want  Options
		err   string
	}{
		"nothing": {
			env:  map[string]string{"APPDATA": "/data"}, // Windows always sets it
			want: Options{CredentialFiles: []string{"/home/me/.docker/config.json", "/home/me/.config/containers/auth.json", helm + "/registry/config.json"}, HelmRepositories: helm + "/repositories.yaml"},
		},
		"everything": {
			env: map[string]string{
				HostVariable: "ghcr.io", UsernameVariable: "me", PasswordVariable: "secret", TokenVariable: "token", CAFileVariable: "/ca.pem",
				"REGISTRY_AUTH_FILE": "/auth.json", "DOCKER_CONFIG": "/docker", "XDG_RUNTIME_DIR": "/run/me", "HELM_REGISTRY_CONFIG": "/helm.json",
				"XDG_CONFIG_HOME": "/config",
			},
			cache: "/cache",
			want: Options{
				Credentials:      Credentials{Host: "ghcr.io", Username: "me", Password: "secret", Token: "token"},
				CAFile:           "/ca.pem",
				CredentialFiles:  []string{"/auth.json", "/docker/config.json", "/run/me/containers/auth.json", "/config/containers/auth.json", "/home/me/.config/containers/auth.json", "/helm.json"},
				HelmRepositories: "/config/helm/repositories.yaml",
				CacheDir:         "/cache/kubectl-tazuna/registry",
			},
		},
		"custom configuration directory": {
			env:  map[string]string{"XDG_CONFIG_HOME": "/config"},
			want: Options{CredentialFiles: []string{"/home/me/.docker/config.json", "/config/containers/auth.json", "/home/me/.config/containers/auth.json", "/config/helm/registry/config.json"}, HelmRepositories: "/config/helm/repositories.yaml"},
		},
		"credentials without a host": {
			env: map[string]string{PasswordVariable: "secret"},
			err: "the environment has registry credentials, but no host for them: set TAZUNA_REGISTRY_HOST",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := FromEnvironment(func(key string) string { return tt.env[key] }, "/home/me", tt.cache)
			if tt.err != "" {
				require.EqualError(t, err, tt.err)
				return
			}
			require.NoError(t, err)
			for i, file := range got.CredentialFiles {
				got.CredentialFiles[i] = filepath.ToSlash(file)
			}
			got.HelmRepositories = filepath.ToSlash(got.HelmRepositories)
			got.CacheDir = filepath.ToSlash(got.CacheDir)
			assert.Equal(t, tt.want, got)
		})
	}
}
