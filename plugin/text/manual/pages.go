package manual

const (
	repository = "https://github.com/kubectl-tazuna/kubectl-tazuna/blob/main/"
	base       = repository + "docs/"
)

// Pages of the manual. test/house checks that each page and heading exists.
const (
	Start            = repository + "README.md"
	BackToHelm       = base + "guides/migrate.md#back-to-helm"
	Environments     = base + "guides/environments.md"
	GeneratedValues  = base + "reference/warnings.md#a-generated-password"
	RBAC             = base + "reference/rbac.md"
	SOPS             = base + "guides/secrets.md#sops"
	WritePackages    = base + "packages/write.md"
	RunPackages      = base + "packages/run.md"
	ImageForHooks    = base + "packages/run.md#an-image-for-hooks"
	PackageReference = base + "packages/format.md"
	PackageHooks     = base + "packages/format.md#hooks"
	PackagePasswords = base + "packages/write.md#generate-a-password"
	ControllerRights = base + "packages/controller.md#permissions"
)
