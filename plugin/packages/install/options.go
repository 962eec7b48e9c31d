package install

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
)

// Names of the records of an installation.
const (
	// Manifest has all objects except the definitions.
	Manifest = "packages-controller"
	// DefinitionsManifest has the CustomResourceDefinitions.
	DefinitionsManifest = "packages-crds"
)

// imageRepository is the repository of released images. It must be the same as in
// .goreleaser.yaml.
const imageRepository = "ghcr.io/kubectl-tazuna/kubectl-tazuna"

// DefaultImage returns the image of a release, or "" if the version isn't a release.
func DefaultImage(version string) string {
	if !bundle.IsVersion(version) || strings.Count(version, "-") > 1 { // a commit has no image
		return ""
	}
	return imageRepository + ":" + version
}

// Rights defines the controller's rights for the objects of applications. Except with
// RightsNone, the controller also gets the rights that it needs for itself.
type Rights string

const (
	// RightsCommon allows the kinds that most packages use, and the rules of roles with
	// api.LabelAggregate.
	RightsCommon Rights = "common"
	// RightsMinimal allows only the controller's own work in the namespaces of applications,
	// and the rules of roles with api.LabelAggregate.
	RightsMinimal Rights = "minimal"
	// RightsAll binds the role cluster-admin.
	RightsAll Rights = "cluster-admin"
	// RightsNone creates no roles and no bindings.
	RightsNone Rights = "none"
)

// AllRights lists the valid values.
func AllRights() []string {
	return []string{string(RightsCommon), string(RightsMinimal), string(RightsAll), string(RightsNone)}
}

// Reach returns a warning about rights in all namespaces, and explains how to limit them. It
// returns "" if there is nothing to limit.
func (o Options) Reach() string {
	effect := "it can create Pods and read Secrets in all of them, and so can users who may create PackageRepositories. "
	if o.Rights == RightsMinimal {
		effect = "it can read and write Secrets in all of them, and so can users who may create PackageRepositories. "
	}
	switch {
	case o.Rights == RightsNone:
		return ""
	case o.Rights == RightsAll:
		return "with --rbac=cluster-admin the controller may do everything in all namespaces: " + effect +
			"To limit it, use --rbac=common --namespaces=NAME,…"
	case len(o.Namespaces) == 0:
		return "the controller gets permissions in all namespaces: " + effect + "To limit it to the namespaces of applications, use --namespaces=NAME,…"
	}
	return ""
}

// Options are the options of an installation.
type Options struct {
	// Namespace is the namespace of the controller.
	Namespace string
	// CreateNamespace adds the namespace to the objects.
	CreateNamespace bool
	// Image is the image of the controller. PullSecrets are the names of Secrets in its
	// namespace for pulling the image.
	Image       string
	PullSecrets []string
	Replicas    int
	// Namespaces limits the controller to the applications in these namespaces. Empty means all
	// namespaces.
	Namespaces []string
	// Rights defines the controller's rights in these namespaces.
	Rights Rights
	// PlatformVersion is the version for requirements on the platform. It may be empty.
	PlatformVersion string
	// Webhook lets the API server validate Applications with the controller. Protect prevents
	// other users from changing objects of applications.
	Webhook, Protect bool
	// Operators may change these objects despite Protect.
	Operators admission.Operators
	// FixedUser names the user and groups of the Pod. Otherwise the cluster or the image chooses them.
	FixedUser bool
	// Rules adds alerts for Prometheus. Monitor lets Prometheus scrape the controller.
	Rules, Monitor bool
	// Requests and Limits are the resources of the container.
	Requests, Limits map[string]string
	// Annotations are added to the Pods.
	Annotations map[string]string
	// Args are additional flags for the controller.
	Args []string
}

// DefaultOptions returns the default options for a version of this program.
func DefaultOptions(version string) Options {
	return Options{
		Namespace:       controller.DefaultSystemNamespace,
		CreateNamespace: true,
		Image:           DefaultImage(version),
		Replicas:        1,
		Rights:          RightsCommon,
		Webhook:         true,
		Protect:         true,
		FixedUser:       true,
		// An idle controller uses 60 MiB, and 150 KiB more for each application. Hooks run in
		// the same container.
		Requests: map[string]string{"cpu": "50m", "memory": "128Mi"},
		Limits:   map[string]string{"memory": "1Gi"},
	}
}

// Validate returns an error for invalid options. The error names the flag.
func (o Options) Validate() error {
	switch {
	case o.Image == "":
		return errors.New("--image: this is a development build without a published image: pass an image that runs kubectl-tazuna packages controller")
	case strings.ContainsAny(o.Image, " \t\n"):
		return fmt.Errorf("--image: wanted an image reference, found %q", o.Image)
	case o.Replicas < 1:
		return fmt.Errorf("--replicas: wanted 1 or more, found %d", o.Replicas)
	case !slices.Contains(AllRights(), string(o.Rights)):
		return fmt.Errorf("--rbac: wanted %s, found %q", strings.Join(AllRights(), ", "), o.Rights)
	case o.PlatformVersion != "" && !bundle.IsVersion(o.PlatformVersion):
		return fmt.Errorf("--platform-version: wanted a version such as v1.70.0, found %q", o.PlatformVersion)
	}
	for _, name := range append([]string{o.Namespace}, o.Namespaces...) {
		reasons := validation.IsDNS1123Label(name)
		if len(reasons) > 0 {
			return fmt.Errorf("namespace %q: %s", name, reasons[0])
		}
	}
	for _, name := range o.PullSecrets {
		reasons := validation.IsDNS1123Subdomain(name)
		if len(reasons) > 0 {
			return fmt.Errorf("--image-pull-secret %q: %s", name, reasons[0])
		}
	}
	for name := range o.Annotations {
		reasons := content.IsLabelKey(strings.ToLower(name))
		if len(reasons) > 0 {
			return fmt.Errorf("--pod-annotation %q: %s", name, reasons[0])
		}
	}
	return errors.Join(checkQuantities("--requests", o.Requests), checkQuantities("--limits", o.Limits), o.Operators.Validate(o.Protect), o.checkArgs())
}

func checkQuantities(flag string, of map[string]string) error {
	for name, text := range of {
		if _, err := resource.ParseQuantity(text); err != nil {
			return fmt.Errorf("%s %s: wanted a quantity such as 100m or 256Mi, found %q", flag, name, text)
		}
	}
	return nil
}

// checkArgs returns an error for flags that install sets itself. A second value could
// contradict the other objects.
func (o Options) checkArgs() error {
	for _, arg := range o.Args {
		name, _, _ := strings.Cut(arg, "=")
		if slices.Contains(ownFlags(), name) {
			return fmt.Errorf("%s is set by install, so you can't pass it to the controller", name)
		}
	}
	return nil
}
