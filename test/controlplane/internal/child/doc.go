// Package child sets up child processes so that they don't outlive the control plane.
package child
