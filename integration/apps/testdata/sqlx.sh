# Its own tests.
go_suite github.com/jmoiron/sqlx@v1.4.0
SQLX_POSTGRES_DSN=$DATABASE_URL SQLX_MYSQL_DSN=skip SQLX_SQLITE_DSN=skip suite | tee "$WORK/out"
if grep -q 'Disabling PG' "$WORK/out"; then exit 1; fi
