-- Each way to sleep lasts at least as long as it says.
SELECT pg_sleep(0.02), clock_timestamp() - statement_timestamp() >= '20 ms' AS slept;
SELECT pg_sleep_for('20 ms'), clock_timestamp() - statement_timestamp() >= '20 ms' AS slept;
SELECT pg_sleep_until(now() + '20 ms'), clock_timestamp() - now() >= '19 ms' AS slept;
SELECT pg_sleep_for('-1 day'), pg_sleep_until('1999-01-01'), pg_sleep_until('-infinity'), pg_sleep_for(NULL) IS NULL AS strict;
SET statement_timeout = '20ms';
SELECT pg_sleep_for('1 year');
SELECT pg_sleep_until('infinity');
RESET statement_timeout;
