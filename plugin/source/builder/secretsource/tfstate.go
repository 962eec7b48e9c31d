package secretsource

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
)

// terraform reads a Terraform state. The fields of a source are addresses.
type terraform struct {
	states *tfstate.States
	name   string
}

// Check implements Provider.
func (t terraform) Check(s Source) error {
	for _, item := range s.Items {
		if err := t.states.Check(t.name, item.Field); err != nil {
			return err
		}
	}
	return nil
}

// Fetch implements Provider. All fields are open, because States lists the sensitive ones.
func (t terraform) Fetch(ctx context.Context, s Source) (Fields, error) {
	fields := Fields{Values: Values{}}
	for _, item := range s.Items {
		value, err := t.states.Lookup(ctx, t.name, item.Field)
		if err != nil {
			return Fields{}, err
		}
		fields.Values[item.Field] = tfstate.Text(value)
		fields.Open = append(fields.Open, item.Field)
	}
	return fields, nil
}
