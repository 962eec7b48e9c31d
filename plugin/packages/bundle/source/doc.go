// Package source opens packages from a directory, an OCI layout or a registry.
//
// # Data flow
//
//	"./web"                       ─ directory with package.yaml ─┐
//	"./layout", "oci:./layout:v1" ─ OCI layout ─► unpacked ──────┼─► bundle.Read ─► *Package
//	"ghcr.io/org/web:v1.2.3"      ─ registry ─► unpacked ────────┘
//
// If the text is the path of an existing directory, it means that directory. Otherwise it is a
// reference to a registry.
//
// # Invariants
//
//   - The files of a Package are in a directory (Dir), because hooks are programs. The user's
//     directory is used directly and never changed. An image is unpacked into a temporary
//     directory, which Close removes.
//   - Files are opened through an os.Root for that directory. Opening a link that points
//     outside the directory fails.
//   - Open returns a Package without Error findings, or an error with all of them. Warnings are
//     in Package.Warnings.
//   - Origin identifies the package exactly. For an image, it has the digest.
package source
