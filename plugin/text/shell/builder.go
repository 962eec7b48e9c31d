package shell

import (
	"fmt"
	"slices"
	"strings"
)

// Flag is a flag of kubectl, without its dashes. Value is empty for a switch.
type Flag struct{ Name, Value string }

// Builder spells commands that reach the cluster of a run as its user. The zero value adds no flags.
type Builder struct {
	// Program is the name of this program. It may have several words.
	Program string
	// Flags select the cluster and the user. They must have no credential.
	Flags []Flag
	// Spelled collects the commands. It may be nil.
	Spelled *Commands
}

// WithContext returns a Builder that names a context, unless b has one or the name is empty.
func (b Builder) WithContext(name string) Builder {
	hasContext := slices.ContainsFunc(b.Flags, func(f Flag) bool { return f.Name == "context" })
	if name != "" && !hasContext {
		b.Flags = append(slices.Clip(b.Flags), Flag{"context", name})
	}
	return b
}

// WithoutCluster returns a Builder for commands that need no cluster.
func (b Builder) WithoutCluster() Builder {
	b.Flags = nil
	return b
}

// Plugin returns a command of this program.
func (b Builder) Plugin(arguments ...string) string {
	return b.spell(program{name: b.Program}, arguments)
}

// Kubectl returns a command of kubectl.
func (b Builder) Kubectl(arguments ...string) string {
	return b.spell(program{name: "kubectl"}, arguments)
}

// Helm returns a command of helm. If Helm lacks one of the flags, the result is a sentence.
func (b Builder) Helm(arguments ...string) string {
	return b.spell(program{name: "helm", title: "Helm", spellings: map[string]string{
		"context":                  "kube-context",
		"server":                   "kube-apiserver",
		"token":                    "kube-token",
		"as":                       "kube-as-user",
		"as-group":                 "kube-as-group",
		"certificate-authority":    "kube-ca-file",
		"tls-server-name":          "kube-tls-server-name",
		"insecure-skip-tls-verify": "kube-insecure-skip-tls-verify",
	}, lacks: []string{"cluster", "user", "client-certificate", "client-key", "as-uid", "as-user-extra"}}, arguments)
}

// Flux returns a command of flux. If Flux lacks one of the flags, the result is a sentence.
func (b Builder) Flux(arguments ...string) string {
	return b.spell(program{name: "flux", title: "Flux", lacks: []string{"as-user-extra"}}, arguments)
}

// program says how the flags of a program differ from those of kubectl.
type program struct {
	name, title string
	spellings   map[string]string
	lacks       []string
}

func (b Builder) spell(p program, arguments []string) string {
	var flags, missing []string
	for _, f := range b.Flags {
		if slices.Contains(p.lacks, f.Name) {
			missing = append(missing, "--"+f.Name)
			continue
		}
		flags = append(flags, p.spellFlag(f)...)
	}
	end := slices.Index(arguments, "--") // the rest is for another program
	if end < 0 {
		end = len(arguments)
	}
	words := Join(slices.Concat(arguments[:end], flags, arguments[end:]))
	if len(missing) > 0 {
		return fmt.Sprintf("%s's command `%s`. It has no flag for %s, so select the cluster and the user with a kubeconfig",
			p.title, words, strings.Join(slices.Compact(missing), " or "))
	}
	command := p.name + " " + words
	b.Spelled.add(command)
	return command
}

func (p program) spellFlag(f Flag) []string {
	name := f.Name
	if own, isRenamed := p.spellings[name]; isRenamed {
		name = own
	}
	if f.Value == "" {
		return []string{"--" + name}
	}
	return []string{"--" + name, f.Value}
}
