package linked

// Servers implements cluster.Servers with the code of Kubernetes that is linked into this program.
type Servers struct{}
