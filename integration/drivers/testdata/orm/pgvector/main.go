// Command pgvector uses vectors through pgvector's client for Go, with pgx and with database/sql.
package main

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/jackc/pgx/v5"
	_ "github.com/lib/pq"
	"github.com/pgvector/pgvector-go"
	pgxvector "github.com/pgvector/pgvector-go/pgx"

	"orm/check"
)

func main() {
	ctx, done := check.Context()
	defer done()
	addrs := check.Addrs()
	check.Elsewhere(ctx, addrs[0], `CREATE EXTENSION IF NOT EXISTS vector;
		CREATE TABLE embedded (id bigserial PRIMARY KEY, v vector(3), h halfvec(3), s sparsevec(3));
		CREATE INDEX ON embedded USING hnsw (v vector_l2_ops)`)
	withPgx(ctx, addrs[1])
	withDatabaseSQL(ctx, addrs[2])
	check.Elsewhere(ctx, addrs[0], "DROP TABLE embedded; DROP EXTENSION vector")
	check.Done()
}

// row has a point on a line in all three types.
func row(x float32) []any {
	elements := []float32{x, 0, -0.5}
	return []any{pgvector.NewVector(elements), pgvector.NewHalfVector(elements), pgvector.NewSparseVector(elements)}
}

// withPgx sends and receives the binary formats.
func withPgx(ctx context.Context, addr string) {
	c, err := pgx.Connect(ctx, check.DSN(addr))
	check.NoError(err)
	defer c.Close(ctx)
	check.NoError(pgxvector.RegisterTypes(ctx, c))
	_, err = c.Exec(ctx, "INSERT INTO embedded (v, h, s) VALUES ($1, $2, $3)", row(1)...)
	check.NoError(err)
	copied, err := c.CopyFrom(ctx, pgx.Identifier{"embedded"}, []string{"v"},
		pgx.CopyFromSlice(999, func(i int) ([]any, error) { return row(float32(i + 2))[:1], nil }))
	check.NoError(err)
	check.Equal(copied, 999, "the copied rows")

	rows, _ := c.Query(ctx, "SELECT id FROM embedded WHERE id % 2 = 0 ORDER BY v <-> $1 LIMIT $2", row(500.75)[0], 3)
	ids, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	check.NoError(err)
	check.Equal(fmt.Sprint(ids), "[500 502 498]", "the nearest rows")

	var v pgvector.Vector
	var h pgvector.HalfVector
	var s pgvector.SparseVector
	check.NoError(c.QueryRow(ctx, "SELECT v, h, s FROM embedded WHERE id = 1").Scan(&v, &h, &s))
	check.Equal(fmt.Sprint(v.Slice(), h.Slice(), s.Slice()), "[1 0 -0.5] [1 0 -0.5] [1 0 -0.5]", "the first row")

	_, err = c.Exec(ctx, "INSERT INTO embedded (v) VALUES ($1)", pgvector.NewVector([]float32{1, 2}))
	check.State(err, "22000", "a vector of two dimensions")
}

// withDatabaseSQL sends and receives the text formats.
func withDatabaseSQL(ctx context.Context, addr string) {
	db, err := sql.Open("postgres", check.DSN(addr))
	check.NoError(err)
	defer db.Close()
	_, err = db.ExecContext(ctx, "INSERT INTO embedded (v, h, s) VALUES ($1, $2, $3)", row(-7.25)...)
	check.NoError(err)
	var v pgvector.Vector
	var h pgvector.HalfVector
	var s pgvector.SparseVector
	check.NoError(db.QueryRowContext(ctx, "SELECT v, h, s FROM embedded ORDER BY v <-> $1 LIMIT 1", row(-9)[0]).Scan(&v, &h, &s))
	check.Equal(fmt.Sprint(v.Slice(), h.Slice(), s.Slice()), "[-7.25 0 -0.5] [-7.25 0 -0.5] [-7.25 0 -0.5]", "the nearest row")
}
