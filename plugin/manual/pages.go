package manual

const base = "https://github.com/kubectl-tazuna/kubectl-tazuna/blob/main/docs/"

// Pages of the manual. test/house checks that each page and heading exists.
const (
	BackToHelm       = base + "guides/adopt-and-leave.md#back-to-helm"
	RBAC             = base + "reference/rbac.md"
	WritePackages    = base + "packages/write.md"
	RunPackages      = base + "packages/run.md"
	PackageReference = base + "packages/reference.md"
)
