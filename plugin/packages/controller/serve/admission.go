package serve

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
)

// Admission configures the webhook for Applications.
type Admission struct {
	// Address is where the webhook listens, HOST:PORT or :PORT. If "", there is no webhook.
	Address string
	// Endpoint is the address that the API server uses. It defaults to Address.
	Endpoint admission.Endpoint
	// Protect applies the policies that protect the objects of applications.
	Protect bool
	// Operators may change these objects too.
	Operators admission.Operators
}

// serveWebhook runs the webhook, if configured, until the context ends.
func (w *worker) serveWebhook(ctx context.Context) error {
	o := w.options.Admission
	if o.Protect {
		if err := w.applyPolicies(ctx); err != nil {
			return err
		}
	}
	if o.Address == "" {
		if err := w.setLeaderLabel(ctx, true); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", o.Address)
	if err != nil {
		return fmt.Errorf("webhook: %w", err)
	}
	if err := w.setLeaderLabel(ctx, true); err != nil {
		return errors.Join(err, l.Close())
	}
	if o.Endpoint == (admission.Endpoint{}) {
		o.Endpoint.URL = "https://" + l.Addr().String() // the system may have chosen the port
	}
	certificates, err := newCertificates(o.Endpoint)
	if err != nil {
		return errors.Join(err, l.Close())
	}
	register := func(ctx context.Context) error {
		return w.write(ctx, admission.Webhook(o.Endpoint, certificates.Bundle()))
	}
	failed := func(err error) {
		w.options.Log.Error("can't renew the webhook's certificate", "error", err.Error())
	}
	return admission.Serve(ctx, l, &admissionReader{worker: w}, certificates, register, failed)
}

// newCertificates returns certificates for the host name that the API server uses.
func newCertificates(t admission.Endpoint) (*admission.Certificates, error) {
	if t.URL == "" {
		host := t.Service + "." + t.Namespace + ".svc"
		return &admission.Certificates{Host: host, Names: []string{host, host + ".cluster.local"}}, nil
	}
	u, err := url.Parse(t.URL)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" {
		return nil, errors.New("webhook: the URL must have the form https://HOST:PORT")
	}
	return &admission.Certificates{Host: u.Hostname()}, nil
}

// applyPolicies applies the policies. The controller's own user may still change the objects.
func (w *worker) applyPolicies(ctx context.Context) error {
	if err := admission.CheckPolicies(ctx, w.options.Client); err != nil {
		return err
	}
	name, err := w.whoami(ctx)
	if err != nil {
		return err
	}
	for _, body := range admission.Policies(name, w.options.Admission.Operators) {
		if err := w.write(ctx, body); err != nil {
			return err
		}
	}
	return nil
}

// whoami returns the name of the controller's own user.
func (w *worker) whoami(ctx context.Context) (string, error) {
	client, err := authenticationclient.NewForConfig(w.options.Config)
	if err != nil {
		return "", fmt.Errorf("get the controller's user name: %w", err)
	}
	review, err := client.SelfSubjectReviews().Create(ctx, &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil {
		return "", fmt.Errorf("get the controller's user name: %w", err)
	}
	return review.Status.UserInfo.Username, nil
}

// write applies one of the controller's own objects.
func (w *worker) write(ctx context.Context, body map[string]any) error {
	u := &unstructured.Unstructured{Object: body}
	gvk := u.GroupVersionKind()
	m, err := w.options.Client.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	if err == nil {
		_, err = w.options.Client.Apply(ctx, m, body, cluster.ApplyOptions{
			Force:   true,
			Manager: controller.FieldManager,
		})
	}
	if err != nil {
		return fmt.Errorf("apply %s %s: %w", gvk.Kind, u.GetName(), err)
	}
	return nil
}

// admissionReader implements admission.Reader with the cluster and the Runtime.
type admissionReader struct{ *worker }

var _ admission.Reader = (*admissionReader)(nil)

// Repositories implements admission.Reader.
func (f *admissionReader) Repositories(ctx context.Context, name string) (offering []string, exists bool, err error) {
	u, err := f.get(ctx, api.KindApplicationPackage, name)
	if err != nil {
		return nil, false, err
	}
	if u == nil {
		return nil, false, nil
	}
	offering, _, err = unstructured.NestedStringSlice(u.Object, "status", "availableRepositories")
	return offering, true, err
}

// Version implements admission.Reader.
func (f *admissionReader) Version(ctx context.Context, name string) (*api.ApplicationPackageVersion, error) {
	u, err := f.get(ctx, api.KindApplicationPackageVersion, name)
	if err != nil {
		return nil, err
	}
	if u == nil {
		return nil, nil
	}
	v := &api.ApplicationPackageVersion{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, v); err != nil {
		return nil, fmt.Errorf("ApplicationPackageVersion %s: %w", name, err)
	}
	return v, nil
}

// CheckQuota implements admission.Reader. The controller knows the settings of all Applications.
func (f *admissionReader) CheckQuota(ctx context.Context, app *api.Application) error {
	return f.quota.Admit(ctx, app)
}

func (f *admissionReader) get(ctx context.Context, kind, name string) (*unstructured.Unstructured, error) {
	m, err := f.options.Client.Mapping(ctx, schema.GroupKind{Group: api.Group, Kind: kind}, api.GroupVersion().Version)
	if err != nil {
		return nil, err
	}
	u, err := f.options.Client.Get(ctx, m, "", name)
	if apierrors.IsNotFound(err) {
		return nil, nil //nolint:nilnil // a missing object isn't an error
	}
	return u, err
}
