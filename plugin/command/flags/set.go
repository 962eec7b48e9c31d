package flags

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Set adds declared flags to a command. Its methods are those of pflag, with the group and the traits as further arguments.
type Set struct {
	flags    *pflag.FlagSet
	isHidden bool
}

// For returns the Set of a command. The help lists the flags of a group in the order of their declarations.
func For(cmd *cobra.Command) Set {
	cmd.Flags().SortFlags = false
	return Set{flags: cmd.Flags()}
}

// Hide returns a Set whose flags are accepted, but missing in the help and in completion.
func (s Set) Hide() Set {
	s.isHidden = true
	return s
}

func (s Set) declare(name string, group Group, traits []Trait) *pflag.Flag {
	f := s.flags.Lookup(name)
	f.Hidden = s.isHidden
	Declare(f, group, traits...)
	return f
}

// BoolVar adds a flag with a boolean.
func (s Set) BoolVar(p *bool, name string, value bool, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.BoolVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// BoolVarP is BoolVar with a one-letter form.
func (s Set) BoolVarP(p *bool, name, letter string, value bool, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.BoolVarP(p, name, letter, value, usage)
	return s.declare(name, group, traits)
}

// DurationVar adds a flag with a duration.
func (s Set) DurationVar(p *time.Duration, name string, value time.Duration, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.DurationVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// IntVar adds a flag with a number.
func (s Set) IntVar(p *int, name string, value int, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.IntVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// Int64Var adds a flag with a large number.
func (s Set) Int64Var(p *int64, name string, value int64, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.Int64Var(p, name, value, usage)
	return s.declare(name, group, traits)
}

// StringVar adds a flag with a text.
func (s Set) StringVar(p *string, name, value, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.StringVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// StringVarP is StringVar with a one-letter form.
func (s Set) StringVarP(p *string, name, letter, value, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.StringVarP(p, name, letter, value, usage)
	return s.declare(name, group, traits)
}

// StringArrayVar adds a flag that can be repeated.
func (s Set) StringArrayVar(p *[]string, name string, value []string, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.StringArrayVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// StringSliceVar adds a flag with a comma-separated list.
func (s Set) StringSliceVar(p *[]string, name string, value []string, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.StringSliceVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// StringSliceVarP is StringSliceVar with a one-letter form.
func (s Set) StringSliceVarP(p *[]string, name, letter string, value []string, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.StringSliceVarP(p, name, letter, value, usage)
	return s.declare(name, group, traits)
}

// StringToStringVar adds a flag with KEY=VALUE pairs.
func (s Set) StringToStringVar(p *map[string]string, name string, value map[string]string, usage string, group Group, traits ...Trait) *pflag.Flag {
	s.flags.StringToStringVar(p, name, value, usage)
	return s.declare(name, group, traits)
}

// Var adds a flag that parses its own value. A boolean one needs no value.
func (s Set) Var(value pflag.Value, name, usage string, group Group, traits ...Trait) *pflag.Flag {
	return s.VarP(value, name, "", usage, group, traits...)
}

// VarP is Var with a one-letter form.
func (s Set) VarP(value pflag.Value, name, letter, usage string, group Group, traits ...Trait) *pflag.Flag {
	f := s.flags.VarPF(value, name, letter, usage)
	if value.Type() == "bool" {
		f.NoOptDefVal = "true"
	}
	return s.declare(name, group, traits)
}
