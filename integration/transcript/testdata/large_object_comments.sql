-- A large object has a comment for as long as it is there.
CREATE SCHEMA large_object_comments;
SET search_path = large_object_comments;
SELECT lo_create(4242), lo_create(4243);
COMMENT ON LARGE OBJECT 4242 IS 'first';
COMMENT ON LARGE OBJECT 4242 IS 'it''s é';
COMMENT ON LARGE OBJECT 4243 IS 'other';
COMMENT ON LARGE OBJECT 4244 IS 'none';
SELECT obj_description(4242, 'pg_largeobject'), obj_description(4243, 'pg_largeobject');
COMMENT ON LARGE OBJECT 4243 IS NULL;
BEGIN;
SELECT lo_unlink(4242);
ROLLBACK;
SELECT objoid, description FROM pg_description WHERE classoid = 'pg_largeobject'::regclass;
SELECT lo_unlink(oid) FROM pg_largeobject_metadata WHERE oid IN (4242, 4243);
SELECT count(*) FROM pg_description WHERE classoid = 'pg_largeobject'::regclass;
SET client_min_messages = warning;
DROP SCHEMA large_object_comments CASCADE;
