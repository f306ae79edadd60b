# The client programs of the newest release: pgbench, psql's descriptions, a parallel dump and its restore, maintenance.
PATH=$("$scripts/postgres-bin.sh" 18):$PATH
cd "$WORK"
pg_isready
pgbench -q --initialize --foreign-keys --partitions 2
sql <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE DOMAIN length AS numeric CHECK (VALUE > 0);
CREATE TABLE boat (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, kind kind, length length, tows int REFERENCES boat);
CREATE VIEW big AS SELECT * FROM boat WHERE length > 30;
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER kept BEFORE INSERT ON boat FOR EACH ROW EXECUTE FUNCTION keep();
ALTER TABLE boat CLUSTER ON boat_pkey;
\startpipeline
INSERT INTO boat (kind, length, tows) VALUES ($1, $2, 1) \bind bireme 36.9 \sendpipeline
\endpipeline
END
together 3 sh -c 'pgbench --no-vacuum --client 2 --transactions 20 --protocol prepared'
printf '\\%s\n' d{,a,A,Ac,Af,Ao,Ap,b,c,config,C,D,E,es,et,eu,ew,f,F,Fd,Fp,Ft,g,i,l,L,m,n,o,O,P,Rp,s,t,T,u,v,x,y}+ d{d,dp,p,rds,rg,Rs,X} l+ |
  psql -Xq -o /dev/null 2>errors
if grep ERROR errors; then exit 1; fi
[ "$PGUSER" != postgres ] || sql -c '\dRs+' # only a superuser may read the connection strings
says 'kept BEFORE INSERT' psql -X -c '\d+ boat'
says 'RETURN NEW' sql -c '\sf keep' -c '\sv big'
pg_dump --no-statistics --restrict-key key -f before.sql
pg_dump --format directory --jobs 2 -f dump
sql -c 'SET client_min_messages = error; DROP TABLE boat, pgbench_accounts, pgbench_branches, pgbench_history, pgbench_tellers CASCADE' \
  -c 'DROP TYPE kind, length; DROP FUNCTION keep'
pg_restore --dbname "$PGDATABASE" --exit-on-error --jobs 2 dump
if [ "$PGUSER" = postgres ]; then # who alone may switch foreign keys off
  sql -c 'TRUNCATE boat, pgbench_accounts, pgbench_branches, pgbench_history, pgbench_tellers'
  pg_restore --dbname "$PGDATABASE" --exit-on-error --data-only --disable-triggers dump
fi
clusterdb
reindexdb --concurrently --table boat
vacuumdb --analyze --jobs 2 --schema public
vacuumdb --analyze-in-stages --missing-stats-only --schema public --quiet || [ "$PGUSER" != postgres ] # it reads pg_statistic
pg_dump --no-statistics --restrict-key key -f after.sql
diff <(sort before.sql) <(sort after.sql)
