# Twelve clients of pgbench share three connections, a transaction at a time.
from_debian pgbouncer
port=$(free_port)
cat >"$WORK/ini" <<END
[databases]
$PGDATABASE = host=$PGHOST port=$PGPORT user=$PGUSER
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $port
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 3
$([ $UID != 0 ] || echo 'user = nobody')
END
/usr/sbin/pgbouncer -q "$WORK/ini" &
export PGHOST=127.0.0.1 PGPORT=$port
soon psql -Xc SELECT
pgbench -iq
says 'processed: 240/240' pgbench -c 12 -t 20 -M extended
