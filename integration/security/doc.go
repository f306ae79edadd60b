// Package security tests what docs/security.md promises, on real processes.
package security
