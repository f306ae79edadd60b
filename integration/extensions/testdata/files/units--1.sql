CREATE DOMAIN metres AS numeric CHECK (VALUE > 0);
CREATE FUNCTION longer(metres, metres) RETURNS metres LANGUAGE sql IMMUTABLE STRICT AS 'SELECT greatest($1, $2)';
CREATE OPERATOR >>> (LEFTARG = metres, RIGHTARG = metres, FUNCTION = longer);
CREATE AGGREGATE longest(metres) (SFUNC = longer, STYPE = metres);
CREATE TABLE unit (id int GENERATED ALWAYS AS IDENTITY, name text);
