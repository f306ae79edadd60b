-- PG_CONTEXT has all functions that run.
CREATE FUNCTION whereabouts() RETURNS text LANGUAGE plpgsql AS $$
DECLARE lines text;
BEGIN
  GET DIAGNOSTICS lines = PG_CONTEXT;
  RETURN lines;
END $$;
CREATE FUNCTION assigned() RETURNS text LANGUAGE plpgsql AS $$
DECLARE lines text;
BEGIN
  IF true THEN
    lines := whereabouts();
  END IF;
  RETURN lines;
END $$;
CREATE FUNCTION selected() RETURNS text LANGUAGE plpgsql AS $$
DECLARE lines text;
BEGIN
  BEGIN
    PERFORM assigned(), 1 / (random() * 0);
  EXCEPTION WHEN division_by_zero THEN
  END;
  SELECT assigned() INTO lines;
  RETURN lines;
END $$;
SELECT selected();
SELECT whereabouts();
DROP FUNCTION whereabouts, assigned, selected;
