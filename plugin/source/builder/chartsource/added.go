package chartsource

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// addedRepository is an entry of the file that "helm repo add" writes.
type addedRepository struct {
	Name, URL, Username, Password string
	CAFile, CertFile, KeyFile     string
	Insecure                      bool `json:"insecure_skip_tls_verify"`
	PassCredentials               bool `json:"pass_credentials_all"`
}

// useAddedRepository completes a source from the repositories of "helm repo add": the address for the name
// REPOSITORY/CHART, and the logins and certificates for an address.
func (f Fetcher) useAddedRepository(s Source) (Source, error) {
	if s.Path != "" || IsOCI(s.Name) {
		return s, nil
	}
	var file struct{ Repositories []addedRepository }
	data, err := inputfile.ReadText(f.Registry.HelmRepositories)
	if (err != nil && !errors.Is(err, fs.ErrNotExist)) || yamlio.Unmarshal(data, "", &file) != nil { // its error may quote a password
		return s, fmt.Errorf("can't read Helm's repository list %s", f.Registry.HelmRepositories)
	}
	all := file.Repositories
	if s.Repository == "" && !isWebURL(s.Name) {
		alias, name, _ := strings.Cut(s.Name, "/")
		at := slices.IndexFunc(all, func(r addedRepository) bool { return r.Name == alias })
		if at < 0 {
			return s, fmt.Errorf(`chart %s: repository %s not found: run "helm repo add %[2]s URL", or name its address in the file`,
				s.Name, alias)
		}
		s.Name = name
		s.Repository = all[at].URL
		all = slices.Concat(all[at:at+1], all[:at], all[at+1:])
	}
	for _, r := range all {
		address := strings.TrimSuffix(r.URL, "/")
		if strings.TrimSuffix(s.Repository, "/") != address && !strings.HasPrefix(s.Name, address+"/") {
			continue
		}
		s.addedLogins = append(s.addedLogins, login{r.Username, r.Password, r.PassCredentials || s.PassCredentials})
		s.CAFile = cmp.Or(s.CAFile, r.CAFile)
		s.Insecure = s.Insecure || r.Insecure
		if s.certFile == "" && r.KeyFile != "" {
			s.certFile = r.CertFile
			s.keyFile = r.KeyFile
		}
	}
	return s, nil
}
