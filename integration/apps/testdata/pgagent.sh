# Its schema, three agents, jobs with steps in SQL and in the shell, a schedule.
from_debian pgagent
cd "$WORK"
sql -c 'CREATE SCHEMA pgagent; CREATE TABLE trip (job int)'
grep -v -e pg_extension_config_dump -e '^\\echo' /usr/share/postgresql/15/extension/pgagent--4.2.sql | sql
sql <<'END'
INSERT INTO pgagent.pga_job (jobjclid, jobname) SELECT 1, 'job ' || n FROM generate_series(1, 6) n;
INSERT INTO pgagent.pga_jobstep (jstjobid, jstname, jstkind, jstcode, jstdbname)
  SELECT jobid, 'a', 's', 'INSERT INTO trip VALUES (' || jobid || ')', current_database() FROM pgagent.pga_job
  UNION ALL SELECT jobid, 'b', 'b', 'echo arrived', '' FROM pgagent.pga_job WHERE jobid = 1; -- two at once fail in the agent: Text file busy
INSERT INTO pgagent.pga_schedule (jscjobid, jscname, jscstart, jschours)
  SELECT jobid, 'at seven', '2099-01-01 00:00', ARRAY(SELECT h = 7 FROM generate_series(0, 23) h) FROM pgagent.pga_job;
END
says '2099-01-01 07:00' sql -c 'SELECT max(jobnextrun) FROM pgagent.pga_job'
sql -c 'UPDATE pgagent.pga_job SET jobnextrun = now()'
for port in $PORTS; do pgagent -f -t 1 "host=$PGHOST port=$port dbname=$PGDATABASE user=$PGUSER" & done
# An agent may take a job again that another has just finished.
soon says 6 sql -c "SELECT count(DISTINCT jlgjobid) FROM pgagent.pga_joblog WHERE jlgstatus = 's'"
says 6 sql -c 'SELECT count(DISTINCT job) FROM trip'
says 1 sql -c "SELECT count(DISTINCT jsljstid) FROM pgagent.pga_jobsteplog WHERE jsloutput LIKE 'arrived%'"
