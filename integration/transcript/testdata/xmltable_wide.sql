-- XMLTABLE has as many columns as any function in FROM.
DO $$
DECLARE
  width int;
  found record;
BEGIN
  FOREACH width IN ARRAY ARRAY[300, 1664, 1665] LOOP
    EXECUTE format($q$SELECT n, c%s AS last FROM XMLTABLE('/r' PASSING '<r>7</r>' COLUMNS n FOR ORDINALITY, %s)$q$,
      width, (SELECT string_agg(format('c%s int PATH ''. + %1$s''', g), ', ') FROM generate_series(2, width) g)) INTO found;
    RAISE NOTICE '%', found;
  END LOOP;
EXCEPTION WHEN too_many_columns THEN
  RAISE NOTICE '%', SQLERRM;
END $$;
