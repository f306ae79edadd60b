CREATE SCHEMA partman;
CREATE EXTENSION pg_partman SCHEMA partman;
SELECT classid::regclass, count(*) FROM pg_depend WHERE deptype = 'e' AND refobjid = (SELECT oid FROM pg_extension WHERE extname = 'pg_partman') GROUP BY 1 ORDER BY 1;

-- By time: new partitions come with their rows' days, and old ones go.
CREATE TABLE event (at timestamptz NOT NULL, what text) PARTITION BY RANGE (at);
CREATE INDEX ON event (at);
SELECT partman.create_parent('public.event', 'at', 'native', 'daily', p_premake => 2, p_start_partition => (current_date - 5)::text);
SELECT count(*) FROM partman.show_partitions('public.event');
INSERT INTO event SELECT current_date + n, 'day ' || n FROM generate_series(-5, 2) n;
UPDATE partman.part_config SET retention = '2 days', retention_keep_table = false;
SELECT partman.run_maintenance();
SELECT count(*) FROM partman.show_partitions('public.event');
SELECT what FROM event ORDER BY at;

-- By number: rows move out of the default partition.
CREATE TABLE ticket (id bigint NOT NULL, price int) PARTITION BY RANGE (id);
SELECT partman.create_parent('public.ticket', 'id', 'native', '10', p_premake => 1);
INSERT INTO ticket SELECT n, n FROM generate_series(1, 45) n;
SELECT * FROM partman.check_default();
CALL partman.partition_data_proc('public.ticket', p_wait => 0, p_quiet => true);
CALL partman.run_maintenance_proc();
SELECT tableoid::regclass, count(*) FROM ticket GROUP BY 1 ORDER BY tableoid::regclass::text;
SELECT partition_tablename FROM partman.show_partitions('public.ticket');
SELECT partman.create_parent('public.ticket', 'price', 'native', '10');
DROP TABLE partman.part_config CASCADE;
