package packages

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// testEnv returns an environment with the given standard input and namespace.
func testEnv(input, namespace string) (env *cli.Env, errOut *bytes.Buffer) {
	errOut = &bytes.Buffer{}
	return &cli.Env{
		IOStreams: genericiooptions.IOStreams{In: strings.NewReader(input), Out: &bytes.Buffer{}, ErrOut: errOut},
		Getenv:    func(string) string { return "" }, Environ: func() []string { return nil },
		Name: "kubectl tazuna", Flags: &genericclioptions.ConfigFlags{Namespace: &namespace},
	}, errOut
}

func TestIdentity(t *testing.T) {
	for _, c := range []struct {
		name, namespace, want, err string
	}{
		{name: "test", want: "default.test"},
		{name: "blog", namespace: "team-a", want: "team-a.blog"},
		{name: strings.Repeat("a", 24), want: "default." + strings.Repeat("a", 24)},
		{name: strings.Repeat("a", 25), err: "wanted 1 to 24 characters, found 25"},
		{name: "", err: "wanted 1 to 24 characters, found 0"},
		{name: "../x", err: `--instance "../x": a lowercase RFC 1123 label must consist of`},
		{name: "Shop", err: `--instance "Shop": a lowercase RFC 1123 label must consist of`},
		{name: "shop", namespace: "team_a", err: `namespace "team_a": a lowercase RFC 1123 label must consist of`},
	} {
		env, _ := testEnv("", c.namespace)
		instance, err := (&packageOptions{instance: c.name}).identity(env)
		if c.err != "" {
			require.ErrorContains(t, err, c.err)
			continue
		}
		require.NoError(t, err)
		assert.Equal(t, c.want, instance.String())
	}
}

func TestHookOptions(t *testing.T) {
	rule, err := (&hookOptions{namespaces: "any"}).rule()
	require.NoError(t, err)
	assert.Equal(t, binding.Any, rule)
	_, err = (&hookOptions{namespaces: "all"}).rule()
	require.EqualError(t, err, `--hook-namespaces: wanted instance or any, found "all"`)
	limits, err := (&hookOptions{timeout: 2 * time.Second}).limits()
	require.NoError(t, err)
	assert.Equal(t, 2*time.Second, limits.Run)
	assert.Greater(t, limits.Load, limits.Run, "loading has a separate limit")
	_, err = (&hookOptions{timeout: -1}).limits()
	require.EqualError(t, err, "--hook-timeout: wanted 0 or more, found -1ns")
}

// A wrong number of arguments causes an error that describes the expected ones.
func TestArguments(t *testing.T) {
	env := &cli.Env{Name: "tazuna"}
	for _, c := range []struct {
		cmd  *cobra.Command
		args []string
		err  string
	}{
		{newInit(env), nil, "an argument is missing: NAME"},
		{newLint(env), []string{"a", "b"}, "wanted one argument, the directory of the package, found 2"},
		{newBuild(env), nil, "an argument is missing: DIR"},
		{newPush(env), nil, "an argument is missing: DIR or LAYOUT"},
		{newRender(env), []string{"a.b", "shop"}, "wanted at most one argument, NAMESPACE.INSTANCE, NAMESPACE/INSTANCE, or INSTANCE with -n, found 2"},
		{newHooksList(env), []string{"shop"}, `wanted no argument, found "shop": use --bundle to select the package`},
	} {
		assert.EqualError(t, c.cmd.ValidateArgs(c.args), c.err)
	}
	assert.NoError(t, newRender(env).ValidateArgs(nil))
	assert.NoError(t, newLint(env).ValidateArgs([]string{"shop"}))
}

// Commands only have flags that affect them. A command that only loads hooks has no
// time limit for runs, and a command that doesn't depend on the instance has no flag
// for it.
func TestCommandsHaveNoUnusedFlags(t *testing.T) {
	env := &cli.Env{Name: "tazuna"}
	assert.Nil(t, newValues(env).Flags().Lookup("instance"))
	assert.NotNil(t, newHooksRun(env).Flags().Lookup("hook-timeout"))
	assert.Nil(t, newHooksList(env).Flags().Lookup("hook-timeout"))
	assert.Nil(t, newLint(env).Flags().Lookup("hook-timeout"))
}

func TestParseMapping(t *testing.T) {
	for text, want := range map[string]string{
		"":                 "",
		"# nothing\n":      "",
		"a: 1":             "",
		`{"a": [1]}`:       "",
		"- a":              "--settings x:1: wanted a mapping, found a list",
		"a: 1\n---\nb: 2":  "--settings x:3: wanted one document",
		"a: 1\na: 2\n":     "--settings x:",
		"a: [":             "--settings x:",
		"password: \tx: y": "--settings x:",
	} {
		mapping, err := yamlio.DecodeMap([]byte(text), "--settings x", yamlio.Data)
		if want == "" {
			require.NoError(t, err, text)
			assert.NotNil(t, mapping, text)
			continue
		}
		require.ErrorContains(t, err, want, text)
	}
}

func TestReadSettings(t *testing.T) {
	env, _ := testEnv("replicas: 9007199254740993", "")
	settings, err := (&inputOptions{settings: "-"}).read(env)
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"replicas": int64(9007199254740993)}, settings)
	settings, err = (&inputOptions{}).read(env)
	require.NoError(t, err)
	assert.Nil(t, settings, "missing settings differ from an empty file")
	_, err = (&inputOptions{settings: filepath.Join(t.TempDir(), "none.yaml")}).read(env)
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestRootOf(t *testing.T) {
	for text, want := range map[string]string{
		"ghcr.io/org/packages/web:v1.0.0": "ghcr.io/org/packages",
		"localhost:5000/x/web":            "localhost:5000/x",
		"oci:dir/web:v1.0.0":              "oci:dir/web",
		"ghcr.io/org/other:v1.0.0":        "",
		"ghcr.io/web:v1.0.0":              "",
	} {
		to, err := registry.ParseReference(text)
		require.NoError(t, err)
		root, err := rootOf(to, "web")
		if want == "" {
			require.ErrorContains(t, err, "wanted HOST/REPOSITORY/web", text)
			continue
		}
		require.NoError(t, err)
		assert.Equal(t, want, root.String())
	}
}

// Package command implements these interfaces. Here they have no flags.
type (
	flaglessView    struct{ PlanView }
	flaglessApplier struct{ Applier }
	flaglessRemover struct{ Remover }
)

func (flaglessView) AddFlags(*cobra.Command)    {}
func (flaglessApplier) AddFlags(*cobra.Command) {}
func (flaglessRemover) AddFlags(*cobra.Command) {}

// Every command has a description, and a flag has the same meaning in all commands.
func TestCommandsHaveHelpAndConsistentFlags(t *testing.T) {
	env, _ := testEnv("", "")
	engine := Engine{PlanView: flaglessView{}, Applier: flaglessApplier{}, Remover: flaglessRemover{}}
	usage := map[string]string{}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		assert.NotEmpty(t, cmd.Short, cmd.Name())
		assert.NotNil(t, cmd.RunE, cmd.Name())
		for _, name := range []string{"bundle", "instance", "settings", "show-secrets", "hook-namespaces", "registry-ca-file"} {
			flag := cmd.Flags().Lookup(name)
			if flag == nil {
				continue
			}
			if cmd.Name() == "diff" && name == "settings" {
				continue // the default is the Application's version or settings
			}
			if was, known := usage[name]; known {
				assert.Equal(t, was, flag.Usage, "%s --%s", cmd.Name(), name)
			}
			usage[name] = flag.Usage
		}
		for _, child := range cmd.Commands() {
			visit(child)
		}
	}
	visit(New(env, engine))
	assert.Len(t, usage, 6)
}

func TestMaskedInputIsReportedInUTF16(t *testing.T) {
	t.Chdir(t.TempDir())
	saved := fixture.UTF16("password: " + mask.Hidden)
	require.NoError(t, os.WriteFile("settings.yaml", []byte(saved), 0o600))
	for _, path := range []string{"settings.yaml", "-"} {
		env, errOut := testEnv(saved, "")
		_, err := readInput(env, "--settings", path)
		require.NoError(t, err, path)
		assert.Contains(t, errOut.String(), path+" has masked values")
	}
}
