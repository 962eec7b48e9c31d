package controller

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/runtime"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
)

// Desired is the desired state of an Application.
type Desired = runtime.Desired

// ClusterInfo has the properties of the cluster that requirements are checked against.
type ClusterInfo = runtime.ClusterInfo

// Platform has the values that templates see as .Platform.
type Platform = runtime.Platform

// Runtime runs applications. *runtime.Runtime implements it. It reports its findings to a
// status.Store. Except for Run, its methods return without waiting for work to finish.
type Runtime interface {
	// Run runs until the context ends and all its work has stopped. applications is the
	// complete list: other releases are uninstalled, unless they have volume claims.
	Run(ctx context.Context, applications []Desired) error
	// Update sets the desired state of an application. An unchanged state has no effect.
	Update(d Desired) error
	// Keep restores the objects of an installed application whose desired version isn't available.
	Keep(d Desired)
	// Remove starts to uninstall an application and reports whether that is finished. It
	// may be called repeatedly.
	Remove(d Desired) (done bool, err error)
	// Requirements checks the requirements of a version against the cluster.
	Requirements(name string, wanted bundle.Requirements) schedule.Decision
	// SetClusterInfo sets the properties of the cluster.
	SetClusterInfo(f ClusterInfo)
	// SetPlatform sets the values for templates.
	SetPlatform(p Platform)
}
