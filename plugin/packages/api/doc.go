// +k8s:deepcopy-gen=package

// Package api defines the kinds for application packages. They are those of the platform: group
// deckhouse.io, version v1alpha1.
//
//	Application                  namespaced: an instance of a version of a package
//	PackageRepository            a registry with packages, and its credentials
//	PackageRepositoryOperation   one scan of a repository
//	ApplicationPackage           a package that at least one repository offers
//	ApplicationPackageVersion    one version of a package in one repository: its
//	                             requirements, its schemas and its users
//	Module                       something that an application can require; without
//	                             the platform, only a record with a version
//
// The package also defines names that all parts of the program share: labels, annotations,
// finalizers, InstanceName and VersionName. The CustomResourceDefinitions are in crds/.
//
// spec.update, spec.settingsVersion, spec.resourceRequests and versionCompatibilityRules follow
// Deckhouse 1.78. spec.update.blockOnAlerts, the annotation apply-now, the printer columns and the
// state Configuring follow its main branch.
//
// # Usage
//
//	AddToScheme(scheme)  adds the types to the scheme of a client
//	CRDs()               returns the definitions to install first
//
// # What always holds
//
//   - Names, fields and enumerations are the same as on the platform. Manifests for the
//     platform work here, and manifests for this program work there. Additional features don't
//     use fields of these kinds.
//   - The types and the schemas of the definitions match, and a test checks that. A new field
//     must be added to both, with a description in the schema.
//   - The package does no IO and makes no decisions. It imports only apimachinery and a YAML
//     parser.
//   - Free-form JSON (settings, schemas) is stored as the original bytes, so that numbers don't
//     change.
//   - zz_generated.deepcopy.go is generated; see generate.go.
package api
