-- Every view of pg_catalog and information_schema can be read.
DO $$
DECLARE v regclass; r record; n int := 0;
BEGIN
  FOR v IN SELECT oid FROM pg_class WHERE relnamespace IN (11, 'information_schema'::regnamespace) AND relkind = 'v' AND relname !~ '^polyreme' LOOP
    EXECUTE format('SELECT * FROM %s LIMIT 1', v) INTO r;
    n := n + 1;
  END LOOP;
  RAISE NOTICE '% views', n;
END $$;
SELECT (SELECT count(*) FROM pg_replication_slots), (SELECT count(*) FROM pg_stat_archiver), (SELECT numbackends > 0 FROM pg_stat_database WHERE datname = current_database());
SELECT proargtypes::regtype[], proargtypes::oid[], proargtypes::int[] FROM pg_proc WHERE proname = 'int4pl';
SELECT indclass::int[], indkey::int[], indkey::text[] FROM pg_index WHERE indexrelid = 'pg_class_oid_index'::regclass;
SELECT information_schema._pg_truetypid(a.*, t.*), information_schema._pg_truetypmod(a, t)
FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid WHERE attrelid = 'information_schema.tables'::regclass AND attnum = 1;
