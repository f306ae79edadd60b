-- LOAD 'plpgsql' reserves the prefix of its parameters.
CREATE SCHEMA load;
SET search_path = load;
SET plpgsql.mine = 1;
LOAD 'plpgsql';
SHOW plpgsql.mine;
SET plpgsql.mine = 1;
SET plpgsql.check_asserts = off;
LOAD 'plpgsql';
SHOW plpgsql.check_asserts;
SET client_min_messages = warning;
DROP SCHEMA load CASCADE;
