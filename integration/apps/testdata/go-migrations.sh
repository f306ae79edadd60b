# goose, golang-migrate and tern: a migration with a function, a trigger and DO, up and down.
GOFLAGS=-tags=no_clickhouse,no_libsql,no_mssql,no_mysql,no_sqlite3,no_vertica,no_ydb from_go github.com/pressly/goose/v3/cmd/goose@v3.30.2
GOFLAGS=-tags=postgres from_go github.com/golang-migrate/migrate/v4/cmd/migrate@v4.20.1
from_go github.com/jackc/tern/v2@v2.3.4
cd "$WORK"
mkdir goose migrate tern
up='CREATE TABLE boat (name text);
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.name := upper(NEW.name); RETURN NEW; END $$;
CREATE TRIGGER shout BEFORE INSERT ON boat FOR EACH ROW EXECUTE FUNCTION shout();
DO $$ BEGIN INSERT INTO boat VALUES ($n$Argo$n$); END $$;'
down='DROP TABLE boat; DROP FUNCTION shout;'
printf '%s\n' '-- +goose Up' '-- +goose StatementBegin' "$up" '-- +goose StatementEnd' '-- +goose Down' "$down" >goose/1_boat.sql
printf '%s\n' "$up" '---- create above / drop below ----' "$down" >tern/1_boat.sql
echo "$up" >migrate/1_boat.up.sql
echo "$down" >migrate/1_boat.down.sql

goose -dir goose postgres "$DATABASE_URL" up
says ARGO psql -Xc 'TABLE boat'
goose -dir goose postgres "$DATABASE_URL" down
migrate -path migrate -database "$DATABASE_URL" up
says ARGO psql -Xc 'TABLE boat'
migrate -path migrate -database "$DATABASE_URL" down 1
tern migrate -m tern --conn-string "$DATABASE_URL"
says ARGO psql -Xc 'TABLE boat'
tern migrate -m tern --conn-string "$DATABASE_URL" -d 0
