# An SQLite file with keys and indexes, which it builds side by side.
from_debian pgloader sqlite3
sqlite3 "$WORK/fleet.db" <<'END'
CREATE TABLE boat (id integer PRIMARY KEY AUTOINCREMENT, name text UNIQUE);
CREATE TABLE oar (id integer PRIMARY KEY, boat integer REFERENCES boat (id), length real);
CREATE INDEX by_boat ON oar (boat);
CREATE INDEX by_length ON oar (length);
INSERT INTO boat SELECT value, 'boat ' || value FROM generate_series(1, 1000);
INSERT INTO oar SELECT value, 1 + value % 1000, value / 7.0 FROM generate_series(1, 50000);
END
timeout 120 pgloader --on-error-stop -D "$WORK" "$WORK/fleet.db" "$DATABASE_URL"
says '50000|5|1' psql -XAtc "SELECT (SELECT count(*) FROM oar), (SELECT count(*) FROM pg_indexes WHERE schemaname = 'public'), (SELECT count(*) FROM pg_constraint WHERE contype = 'f')"
