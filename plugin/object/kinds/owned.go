package kinds

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

var (
	certificate        = schema.GroupKind{Group: "cert-manager.io", Kind: "Certificate"}
	certificateRequest = schema.GroupKind{Group: "cert-manager.io", Kind: "CertificateRequest"}
	postgresBackup     = schema.GroupKind{Group: "postgresql.cnpg.io", Kind: "Backup"}
)

// ListOwnedKinds returns the kinds that known operators create for an object, at any depth. It only has kinds whose
// trouble may leave no Pod and no recent event.
func ListOwnedKinds(body map[string]any) []schema.GroupKind {
	switch object.RefOf(body).GroupKind().String() {
	case "Ingress.networking.k8s.io":
		if object.Field(body, "spec", "tls") == nil {
			return nil
		}
		return []schema.GroupKind{certificate, certificateRequest}
	case "Gateway.gateway.networking.k8s.io":
		return []schema.GroupKind{certificate, certificateRequest}
	case "Certificate.cert-manager.io":
		return []schema.GroupKind{certificateRequest}
	case "ClusterExternalSecret.external-secrets.io":
		return []schema.GroupKind{{Group: "external-secrets.io", Kind: "ExternalSecret"}}
	case "ApplicationSet.argoproj.io":
		return []schema.GroupKind{{Group: "argoproj.io", Kind: "Application"}}
	case "ScheduledBackup.postgresql.cnpg.io":
		return []schema.GroupKind{postgresBackup}
	default:
		return nil
	}
}

// IsAttempt reports whether an object is known to run once. Its owner tries again with a new object.
func IsAttempt(body map[string]any) bool {
	switch object.RefOf(body).GroupKind() {
	case Pod:
		policy := fields.TextAt(body, "spec", "restartPolicy")
		return policy == "Never" || policy == "OnFailure"
	case Job, certificateRequest, postgresBackup:
		return true
	default:
		return false
	}
}
