-- What the system catalogs say, without the OIDs of users' objects, which differ between two clusters.

SELECT nspname, nspowner::regrole, nspacl FROM pg_namespace WHERE nspname !~ '^pg_temp' ORDER BY 1;
SELECT oid::regclass::text, reltype::regtype, relkind, relam, relhasindex, relpersistence, relnatts, relchecks, relhasrules, relhastriggers,
  relhassubclass, relispopulated, relreplident, relacl, reloptions
FROM pg_class WHERE oid >= 16384 ORDER BY 1;
SELECT attrelid::regclass::text, attnum, attname, atttypid::regtype, attlen, attndims, atttypmod, attbyval, attalign, attstorage, attnotnull, atthasdef,
  attidentity, attgenerated, attisdropped, attislocal, attcollation
FROM pg_attribute WHERE attrelid >= 16384 ORDER BY 1, 2;
SELECT oid::regtype::text, typname, typtype, typcategory, typrelid::regclass, typelem::regtype, typarray::regtype, typinput, typalign
FROM pg_type WHERE oid >= 16384 ORDER BY 1;
SELECT conrelid::regclass::text, conname, contype, convalidated, conindid::regclass, connoinherit, conislocal, conkey, confkey, pg_get_constraintdef(oid, true)
FROM pg_constraint WHERE oid >= 16384 ORDER BY 1, 2;
SELECT indexrelid::regclass::text, indnatts, indnkeyatts, indisunique, indimmediate, indisvalid, indkey, indcollation, indoption, pg_get_indexdef(indexrelid, 0, true)
FROM pg_index WHERE indexrelid >= 16384 ORDER BY 1;
SELECT oid::regclass::text, pg_get_viewdef(oid, true) FROM pg_class WHERE oid >= 16384 AND relkind IN ('v', 'm') ORDER BY 1;
SELECT pg_describe_object(classid, objid, objsubid), pg_describe_object(refclassid, refobjid, refobjsubid), deptype
FROM pg_depend WHERE objid >= 16384 ORDER BY 1, 2, 3;
SELECT pg_describe_object(classoid, objoid, objsubid), description FROM pg_description WHERE objoid >= 16384 OR objoid = 2200 ORDER BY 1;

SELECT count(*), md5(string_agg(p::text, '' ORDER BY oid)) FROM pg_proc p WHERE oid < 16384;
SELECT count(*), md5(string_agg(t::text, '' ORDER BY oid)) FROM pg_type t WHERE oid < 16384;
SELECT count(*), md5(string_agg(c::text, '' ORDER BY oid)) FROM pg_class c WHERE oid < 16384;
SELECT count(*), md5(string_agg(o::text, '' ORDER BY oid)) FROM pg_operator o WHERE oid < 16384;
