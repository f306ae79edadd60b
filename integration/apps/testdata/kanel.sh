# Types for TypeScript from the catalogs: tables, views, enums, domains, ranges, composite types, functions.
from_npm kanel@4.0.4
sql <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE DOMAIN length AS numeric CHECK (VALUE > 0);
CREATE TYPE place AS (lat float8, lon float8);
CREATE TYPE depth AS RANGE (subtype = float8);
CREATE TABLE boat (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text NOT NULL UNIQUE CHECK (name <> ''), kind kind, length length, at place, tags text[]);
CREATE TABLE oar (id serial PRIMARY KEY, boat_id int NOT NULL REFERENCES boat ON DELETE CASCADE, reach depth);
COMMENT ON COLUMN boat.name IS 'As painted on the bow';
CREATE VIEW big AS SELECT id, name FROM boat WHERE length > 30;
CREATE MATERIALIZED VIEW oars AS SELECT boat_id, count(*) FROM oar GROUP BY 1;
CREATE FUNCTION shout(word text, times int DEFAULT 1) RETURNS TABLE (cry text) LANGUAGE sql AS 'SELECT repeat(upper(word), times)';
CREATE PROCEDURE sink(boat int) LANGUAGE sql AS 'DELETE FROM boat WHERE id = $1';
END
cat >kanel.config.cjs <<'END'
module.exports = { connection: {}, outputPath: process.env.OUTPUT, generators: [require('kanel').makePgTsGenerator()], typescriptConfig: { enumStyle: 'literal-union' } }
END
generate() { OUTPUT=$WORK/$1 kanel; }
together 3 generate
cd "$WORK"
diff -r 1 2
says 'As painted on the bow' cat 1/public/Boat.ts
says 'boat_id: BoatId' cat 1/public/Oar.ts
says trireme cat 1/public/Kind.ts
says 'lat: number' cat 1/public/Place.ts
says 'name: string' cat 1/public/Big.ts
