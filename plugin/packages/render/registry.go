package render

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Registry is the registry with the images of a package, and the credentials for Pods.
type Registry struct {
	// Name is the name of the PackageRepository. The default is api.DefaultRepository.
	Name string
	// Repository is the repository of packages: HOST/PATH. Images are at
	// Repository/PACKAGE@DIGEST.
	Repository string
	// DockerConfig is a base64-encoded Docker configuration. If it is empty, it is created from
	// Login and Password.
	DockerConfig    string
	Login, Password string
	// Scheme is HTTP or HTTPS, in any case. Empty means HTTPS.
	Scheme string
	// CA is a certificate in PEM format, or "".
	CA string
}

// offlineRepository is the repository in image references if none is set.
const offlineRepository = "registry.example.com/packages"

func (r Registry) repository() string {
	if r.Repository == "" {
		return offlineRepository
	}
	return strings.TrimSuffix(r.Repository, "/")
}

// image returns the reference of an image of the package.
func (r Registry) image(name, digest string) string {
	return r.repository() + "/" + name + "@" + digest
}

// template returns .Application.Package.Registry.
func (r Registry) template() (map[string]any, error) {
	scheme := strings.ToUpper(r.Scheme)
	switch scheme {
	case "":
		scheme = "HTTPS"
	case "HTTP", "HTTPS":
	default:
		return nil, fmt.Errorf("scheme of the registry: wanted HTTP or HTTPS, found %q", r.Scheme)
	}
	config, err := r.dockerConfig()
	if err != nil {
		return nil, err
	}
	return map[string]any{
		"name": cmp.Or(r.Name, api.DefaultRepository), "repository": r.repository(), "dockercfg": config, "scheme": scheme, "ca": r.CA,
	}, nil
}

func (r Registry) dockerConfig() (string, error) {
	if r.DockerConfig != "" {
		return r.DockerConfig, nil
	}
	host, _, _ := strings.Cut(r.repository(), "/")
	entry := map[string]any{}
	if r.Login != "" || r.Password != "" {
		entry["auth"] = base64.StdEncoding.EncodeToString([]byte(r.Login + ":" + r.Password))
	}
	data, err := object.EncodeJSON(map[string]any{"auths": map[string]any{host: entry}})
	if err != nil {
		return "", fmt.Errorf("docker configuration: %w", err)
	}
	return base64.StdEncoding.EncodeToString([]byte(strings.TrimSpace(string(data)))), nil
}

// secrets returns the passwords and tokens, which texts must not contain. If the configuration
// can't be parsed, it returns the whole configuration.
func (r Registry) secrets() []any {
	secrets := []any{r.Password}
	data, err := base64.StdEncoding.DecodeString(r.DockerConfig)
	if err != nil {
		return append(secrets, r.DockerConfig)
	}
	if len(data) == 0 {
		return secrets
	}
	config, err := object.DecodeJSON(data)
	if err != nil {
		return append(secrets, r.DockerConfig, string(data))
	}
	auths, _ := config["auths"].(map[string]any)
	for _, entry := range auths {
		of, _ := entry.(map[string]any)
		for key, value := range of {
			if key != "username" && key != "email" {
				secrets = append(secrets, value)
			}
		}
	}
	return secrets
}
