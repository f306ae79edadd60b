DROP FUNCTION old();
ALTER TABLE boat ADD oars int;
CREATE OR REPLACE FUNCTION boats() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM @extschema@.boat WHERE NOT shipped';
CREATE TABLE IF NOT EXISTS scratch (n int);
