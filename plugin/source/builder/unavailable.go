package builder

import (
	"errors"
	"os/exec"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// IsUnavailable reports whether a build failed because of a server, a login, a program or an unreadable
// Terraform state, and not because of its files.
func IsUnavailable(err error) bool {
	return errors.As(err, new(chartsource.UnavailableError)) ||
		errors.As(err, new(*exec.Error)) ||
		errors.As(err, new(*secretsource.ExitError)) ||
		errors.As(err, new(tfstate.ReadError)) ||
		(errors.As(err, new(*registry.Error)) && !errors.Is(err, registry.ErrNotFound))
}

// markUnavailable keeps that fact in an error that has lost its causes, such as a masked one.
func markUnavailable(err error, isUnavailable bool) error {
	if isUnavailable {
		return chartsource.UnavailableError{Err: err}
	}
	return err
}
