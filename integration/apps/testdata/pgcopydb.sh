# Clones a database to another one through another node, with several jobs in one snapshot.
from_debian pgcopydb
cd "$WORK"
pgbench -q --initialize --foreign-keys
sql <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE TABLE boat (id serial PRIMARY KEY, name text UNIQUE, kind kind, picture oid);
CREATE INDEX ON boat (lower(name));
CREATE VIEW big AS SELECT * FROM boat WHERE kind = 'trireme';
INSERT INTO boat (name, kind, picture) VALUES ('Olympias', 'trireme', lo_from_bytea(0, 'oars'));
END
sql -U postgres -c 'DROP DATABASE IF EXISTS clone' -c "CREATE DATABASE clone OWNER $PGUSER"
pgcopydb clone --dir "$WORK/state" --table-jobs 3 --index-jobs 2 --source "$DATABASE_URL" --target "postgres://$PGUSER@$PGHOST:${PORTS##* }/clone"
says '100000|oars|2' sql -d clone -c "SELECT (SELECT count(*) FROM pgbench_accounts), encode(lo_get(picture), 'escape'), nextval('boat_id_seq') FROM big"
schema() { pg_dump --schema-only "$1" | grep -v '^\\\(un\)\?restrict'; }
diff <(schema "$PGDATABASE") <(schema clone)
