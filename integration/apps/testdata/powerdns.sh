# Its schema, a signed zone, a change through the API, an answer.
from_debian pdns-server pdns-backend-pgsql bind9-dnsutils
psql -qX -v ON_ERROR_STOP=1 -f /usr/share/pdns-backend-pgsql/schema/schema.pgsql.sql
dns=$(free_port) web=$(free_port)
printf '%s\n' launch=gpgsql gpgsql-dnssec=yes local-address=127.0.0.1 "local-port=$dns" "socket-dir=$WORK" \
  api=yes api-key=key "webserver-port=$web" security-poll-suffix= >"$WORK/pdns.conf"
pdnsutil --config-dir="$WORK" create-zone example.org ns.example.org
pdnsutil --config-dir="$WORK" secure-zone example.org
/usr/sbin/pdns_server --config-dir="$WORK" &
soon curl -sS --fail-with-body -H 'X-API-Key: key' -X PATCH "http://127.0.0.1:$web/api/v1/servers/localhost/zones/example.org." \
  -d '{"rrsets": [{"name": "argo.example.org.", "type": "A", "ttl": 60, "changetype": "REPLACE", "records": [{"content": "192.0.2.1"}]}]}'
says 192.0.2.1 dig @127.0.0.1 -p "$dns" argo.example.org
says NSEC dig @127.0.0.1 -p "$dns" +dnssec none.example.org
