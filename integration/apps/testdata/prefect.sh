# Migrations, the server, six clients that run flows with tasks under a limit of concurrency.
from_conda prefect prefect=3.6.23 sqlalchemy=2.0 greenlet
cd "$WORK"
port=$(free_port)
export PREFECT_HOME=$WORK PREFECT_API_URL=http://127.0.0.1:$port/api PREFECT_UI_ENABLED=false
export PREFECT_SERVER_ANALYTICS_ENABLED=false PREFECT_CLOUD_ENABLE_ORCHESTRATION_TELEMETRY=false DO_NOT_TRACK=1
export PREFECT_API_DATABASE_CONNECTION_URL=postgresql+asyncpg://$PGUSER@$PGHOST:$PGPORT/$PGDATABASE
export PREFECT_API_DATABASE_TIMEOUT=120 PREFECT_API_DATABASE_CONNECTION_TIMEOUT=60
prefect server database upgrade -y
prefect server start --host 127.0.0.1 --port "$port" >server.log 2>&1 &
soon curl -sf "$PREFECT_API_URL/ready"
post() { curl -sS --fail-with-body -H 'Content-Type: application/json' "$PREFECT_API_URL/$1" -d "$2"; }
post v2/concurrency_limits/ '{"name": "harbour", "limit": 6}'
cat >voyage.py <<'END'
import sys
from prefect import flow, task
from prefect.artifacts import create_markdown_artifact
from prefect.concurrency.sync import concurrency
from prefect.variables import Variable

@task(tags=["oars"])
def row(n):
    return n * 2

@flow(log_prints=True)
def voyage(boat):
    with concurrency("harbour"):
        print(sum(row.map(range(5)).result()))
    create_markdown_artifact("Arrived.", key="log")
    Variable.set(f"boat_{boat}", {"arrived": True}, overwrite=True)

for _ in range(3):
    voyage(sys.argv[1])
END
together 6 "$(dirname "$(command -v prefect)")/python" voyage.py
says 18 post flow_runs/count '{"flow_runs": {"state": {"type": {"any_": ["COMPLETED"]}}}}'
soon says 90 post task_runs/count '{"task_runs": {"state": {"type": {"any_": ["COMPLETED"]}}}}'
says '"count_runs":18' post flow_runs/history \
  "{\"history_start\": \"$(date -uIs -d '-1 hour')\", \"history_end\": \"$(date -uIs -d '+1 hour')\", \"history_interval_seconds\": 7200}"
says prefect.flow-run.Completed post events/filter '{"filter": {"event": {"prefix": ["prefect.flow-run"]}}}'
if grep -A3 -E 'asyncpg\.exceptions|sqlalchemy\.exc' server.log; then exit 1; fi
