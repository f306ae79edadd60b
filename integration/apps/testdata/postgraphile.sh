# Introspection, a query with a relation and a computed column, and a mutation.
from_npm postgraphile@4.14.1
psql -qX -v ON_ERROR_STOP=1 <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE TABLE boat (id serial PRIMARY KEY, name text NOT NULL, kind kind);
CREATE TABLE oar (id serial PRIMARY KEY, boat_id int REFERENCES boat);
CREATE FUNCTION boat_shout(b boat) RETURNS text LANGUAGE sql STABLE AS 'SELECT upper(b.name)';
INSERT INTO boat (name) VALUES ('Argo');
INSERT INTO oar (boat_id) VALUES (1), (1);
END
port=$(free_port)
postgraphile -c "$DATABASE_URL" -n 127.0.0.1 -p "$port" &
ask() { curl -sS -H 'Content-Type: application/graphql' -d "$1" "http://127.0.0.1:$port/graphql"; }
soon ask '{ __typename }'
says '{"shout":"ARGO","oarsByBoatId":{"totalCount":2}}' ask '{ allBoats(first: 5) { nodes { shout oarsByBoatId { totalCount } } pageInfo { hasNextPage endCursor } } }'
says '{"id":2,"kind":"TRIREME"}' ask 'mutation { createBoat(input: {boat: {name: "Olympias", kind: TRIREME}}) { boat { id kind } } }'
says '{"name":"Olympias"}' ask 'mutation { deleteBoatById(input: {id: 2}) { boat { name } } }'
