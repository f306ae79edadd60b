# pgvector's client for Go, with pgx and with database/sql. The program is that of the tests of drivers.
go build -C "$scripts/../integration/drivers/testdata/orm" -o "$home/bin/program" ./pgvector
read -r first second third <<<"$PORTS"
program "$PGHOST:$first" "$PGHOST:${second:-$first}" "$PGHOST:${third:-$first}"
