-- As far as plans are alike.
CREATE TABLE boat (id int, name text);
EXPLAIN (COSTS off) SELECT * FROM boat b;
EXPLAIN (COSTS off) INSERT INTO boat VALUES (1);
DO $$DECLARE j json; x xml; y text; n int = 3; BEGIN
  EXPLAIN (ANALYZE, FORMAT json) INSERT INTO boat SELECT generate_series(1, n) INTO j;
  EXPLAIN (ANALYZE, FORMAT json) SELECT * FROM boat b WHERE id < n INTO j;
  EXPLAIN (FORMAT xml) TABLE boat INTO x;
  EXPLAIN (FORMAT yaml) TABLE boat INTO y;
  RAISE NOTICE '% % % % %', j #> '{0,Plan,Node Type}', j #> '{0,Plan,Alias}', j #> '{0,Plan,Actual Rows}', left(x::text, 110), left(y, 34);
END$$;
EXPLAIN (ANALYZE, COSTS off, TIMING off, SUMMARY off) TABLE boat;
EXPLAIN ANALYZE UPDATE boat SET id = 1 / (id - 2);
BEGIN READ ONLY;
EXPLAIN ANALYZE DELETE FROM boat;
ROLLBACK;
EXPLAIN (FORMAT csv) TABLE boat;
DROP TABLE boat;
