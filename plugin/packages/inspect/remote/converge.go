package remote

import (
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func (p Platform) convergence(ctx context.Context, q question, data []byte) (*report.Convergence, error) {
	found, err := read(data)
	if err != nil {
		return nil, err
	}
	if found["converged"] == nil {
		return nil, &shapeError{wanted: "converged"}
	}
	out, err := decode[report.Convergence](found)
	if err != nil {
		return out, err
	}
	if q.show {
		return out, nil
	}
	held, err := p.listAll(ctx)
	if err != nil {
		return nil, hiddenError(err)
	}
	for name, one := range out.Packages {
		if one.Error != "" && !held.holds(name) {
			one.Error = withheld
			out.Packages[name] = one
		}
	}
	return clean(*out, held)
}

func (p Platform) parseGlobal(q question, data []byte) (*report.Global, error) {
	found, err := read(data)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, errors.New("this version of Deckhouse doesn't run its global module as a package")
	}
	info, err := requireMap(found, "info")
	if err != nil {
		return nil, err
	}
	out, err := decode[report.Global](info)
	if err != nil {
		return out, err
	}
	if q.show {
		return out, nil
	}
	out.Values = mask.Texts(out.Values)
	return clean(*out, &inventory{secrets: secretsIn(found), masker: p.Masker})
}
