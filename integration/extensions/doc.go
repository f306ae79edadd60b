// Package extensions compares extensions that have scripts with PostgreSQL: some of its own, Debian's pg_partman, and pg_cron.
package extensions
