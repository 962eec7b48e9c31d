package e2e

import (
	"bytes"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/kubectl/pkg/cmd/create"
	cmdget "k8s.io/kubectl/pkg/cmd/get"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"
	"k8s.io/kubectl/pkg/scheme"
)

// linkedKubectl runs the code of "kubectl get" and "kubectl create namespace" in the test process. That saves two
// thousand starts of the program, each with a new connection. It only knows the built-in kinds, which never change.
type linkedKubectl struct {
	kinds  discovery.CachedDiscoveryInterface
	mapper meta.RESTMapper
}

// kubectlExit is the panic that replaces the exit of kubectl.
type kubectlExit result

var catchKubectlExits = sync.OnceFunc(func() {
	cmdutil.BehaviorOnFatal(func(message string, code int) { panic(kubectlExit{stderr: message, code: code}) })
})

func newLinkedKubectl(t *testing.T, kubeconfig string) *linkedKubectl {
	t.Helper()
	catchKubectlExits()
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	client, err := discovery.NewDiscoveryClientForConfig(config)
	require.NoError(t, err)
	kinds := memory.NewMemCacheClient(client)
	groups, err := restmapper.GetAPIGroupResources(kinds)
	require.NoError(t, err)
	groups = slices.DeleteFunc(groups, func(g *restmapper.APIGroupResources) bool {
		return !scheme.Scheme.IsGroupRegistered(g.Group.Name)
	})
	return &linkedKubectl{kinds: kinds, mapper: restmapper.NewShortcutExpander(restmapper.NewDiscoveryRESTMapper(groups), kinds, nil)}
}

// run returns false if the program must run the command instead. That is so after each error but a missing object.
func (k *linkedKubectl) run(kubeconfig string, args []string) (r result, isDone bool) {
	if k == nil || slices.ContainsFunc(args, needsProgram) {
		return result{}, false
	}
	var stdout, stderr bytes.Buffer
	defer func() {
		switch exit := recover().(type) {
		case nil:
		case kubectlExit:
			r = result{stdout: stdout.String(), stderr: stderr.String() + strings.TrimSuffix(exit.stderr, "\n") + "\n", code: exit.code}
			isDone = strings.HasPrefix(exit.stderr, "Error from server (NotFound)")
		default:
			panic(exit)
		}
	}()
	root := k.newCommand(kubeconfig, genericiooptions.IOStreams{Out: &stdout, ErrOut: &stderr})
	root.SetArgs(args)
	err := root.Execute()
	return result{stdout: stdout.String(), stderr: stderr.String()}, err == nil
}

// needsProgram reports whether an argument reads a file, watches, or names kinds that come and go.
func needsProgram(arg string) bool {
	flag, _, _ := strings.Cut(arg, "=")
	return slices.Contains([]string{"-f", "--filename", "-k", "-w", "--watch", "--raw", "all"}, flag) || strings.Contains(arg, "-file=")
}

func (k *linkedKubectl) newCommand(kubeconfig string, streams genericiooptions.IOStreams) *cobra.Command {
	refuse := func(*cobra.Command, []string) error { return errors.New("only the program has this command") }
	overrides := &clientcmd.ConfigOverrides{}
	rules := &clientcmd.ClientConfigLoadingRules{Precedence: filepath.SplitList(kubeconfig)}
	factory := cmdutil.NewFactory(linkedConfig{k, clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)})
	creation := &cobra.Command{Use: "create", RunE: refuse}
	creation.AddCommand(create.NewCmdCreateNamespace(factory, streams))
	root := &cobra.Command{Use: "kubectl", RunE: refuse, SilenceErrors: true, SilenceUsage: true}
	root.SetOut(io.Discard)
	root.PersistentFlags().StringVarP(&overrides.Context.Namespace, "namespace", "n", "", "")
	root.AddCommand(cmdget.NewCmdGet("kubectl", factory, streams), creation)
	return root
}

// linkedConfig gives the commands of kubectl one kubeconfig, and the shared kinds.
type linkedConfig struct {
	*linkedKubectl
	loader clientcmd.ClientConfig
}

func (c linkedConfig) ToRawKubeConfigLoader() clientcmd.ClientConfig { return c.loader }

func (c linkedConfig) ToRESTMapper() (meta.RESTMapper, error) { return c.mapper, nil }

func (c linkedConfig) ToDiscoveryClient() (discovery.CachedDiscoveryInterface, error) {
	return c.kinds, nil
}

func (c linkedConfig) ToRESTConfig() (*rest.Config, error) {
	config, err := c.loader.ClientConfig()
	if err != nil {
		return nil, err
	}
	config.Timeout = time.Minute
	config.UserAgent = "kubectl/linked"
	config.WarningHandler = rest.NoWarnings{}
	return config, nil
}

func TestLinkedKubectlAnswersLikeTheProgram(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	linked := newLinkedKubectl(t, s.kubeconfig)
	name := newID("linked")
	created, isDone := linked.run(s.kubeconfig, []string{"create", "namespace", name})
	require.True(t, isDone)
	assert.Equal(t, result{stdout: "namespace/" + name + " created\n"}, created)
	for line, isLinked := range map[string]bool{
		"get namespace " + name + " -o yaml":                   true,
		"get ns/" + name + " -o json --show-managed-fields":    true,
		"-n default get svc kubernetes -o jsonpath={.spec}":    true,
		"get services -n default -o name -l provider":          true,
		"get secrets -n " + name:                               true,
		"get configmap missing -n " + name:                     true,
		"get configmap missing --ignore-not-found -n " + name:  true,
		"get service/kubernetes service/no -n default -o name": true,
		"get widgets":            false,
		"get pods --as nobody":   false,
		"get -f a.yaml":          false,
		"create configmap a":     false,
		"delete configmap other": false,
	} {
		got, isDone := linked.run(s.kubeconfig, strings.Fields(line))
		if assert.Equal(t, isLinked, isDone, line) && isDone {
			assert.Equal(t, s.run(t, []string{"KUBECONFIG=" + s.kubeconfig}, "kubectl", strings.Fields(line)...), got, line)
		}
	}
}
