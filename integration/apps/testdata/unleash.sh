# Its migrations, the server, a flag.
from_npm unleash-server@6.10.1
port=$(free_port)
DATABASE_SSL=false CHECK_VERSION=false SEND_TELEMETRY=false AUTH_TYPE=none LOG_LEVEL=error HTTP_HOST=127.0.0.1 HTTP_PORT=$port \
  node -e "require('unleash-server').start()" &
api() { curl -sS --fail-with-body -H 'Content-Type: application/json' "http://127.0.0.1:$port/api/$1" "${@:2}"; }
soon api admin/projects
says '"name":"sails"' api admin/projects/default/features -d '{"name": "sails"}'
api admin/projects/default/features/sails/environments/development/on -d '{}'
says '"enabled":true' api 'admin/search/features?query=sai'
