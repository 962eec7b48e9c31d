package chartsource

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// added completes a source from the repositories of "helm repo add": the address for the name
// REPOSITORY/CHART, and the login for an address.
func (f Fetcher) added(s Source) (Source, error) {
	if s.Path != "" || IsOCI(s.Name) {
		return s, nil
	}
	var file struct {
		Repositories []struct {
			Name, URL, Username, Password, CAFile string
			Insecure                              bool `json:"insecure_skip_tls_verify"`
		}
	}
	data, err := os.ReadFile(f.Registry.HelmRepositories)
	if err != nil && !errors.Is(err, fs.ErrNotExist) || yamlio.Unmarshal(data, "", &file) != nil { // its error may quote a password
		return s, fmt.Errorf("can't read Helm's repository list %s", f.Registry.HelmRepositories)
	}
	alias, name, _ := strings.Cut(s.Name, "/")
	for _, r := range file.Repositories {
		if s.Repository == "" && r.Name == alias {
			s.Name, s.Repository = name, r.URL
		}
		if strings.TrimSuffix(s.Repository, "/") != strings.TrimSuffix(r.URL, "/") {
			continue
		}
		if s.Username == "" && s.Password == "" {
			s.Username, s.Password = r.Username, r.Password
		}
		s.CAFile, s.Insecure = cmp.Or(s.CAFile, r.CAFile), s.Insecure || r.Insecure
		return s, nil
	}
	if s.Repository == "" {
		return s, fmt.Errorf(`chart %s: repository %s not found: run "helm repo add %[2]s URL", or name its address in the file`, s.Name, alias)
	}
	return s, nil
}
