// Package backup tests what docs/backup.md promises, on real processes and a real S3 server. What depends on the passing of
// time is tested in internal/simtest.
package backup
