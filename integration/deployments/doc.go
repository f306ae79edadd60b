// Package deployments installs Polyreme as its users do, and runs three nodes each time. It needs root, changes the
// machine for a while, and runs with the tag deployments: make deployments.
package deployments
