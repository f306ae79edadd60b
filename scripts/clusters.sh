# Sourced by benchmarks: three Polyreme nodes, and PostgreSQL with two synchronous standbys, in $dir.
. scripts/postgres.sh
export PGHOST=127.0.0.1 PGUSER=postgres PGDATABASE=postgres
nodes= # their PIDs

# start_clusters SHIFT: the nodes take SQL on the ports 16432 to 16434, the primary on 16502. Others reach a node, and the
# primary, at its port plus SHIFT.
start_clusters() {
  for n in 0 1 2; do # the first founds the cluster, and leads it
    # shellcheck disable=SC2046
    bin/polyreme start --data "$dir/n$n" --name "n$n" --sql-addr "127.0.0.1:$((16432 + n))" --http-addr "127.0.0.1:$((18432 + n))" \
      --peer-addr "127.0.0.1:$((17432 + n))" --advertise-peer-addr "127.0.0.1:$((17432 + n + $1))" \
      $([ "$n" = 0 ] || echo --join "127.0.0.1:$((17432 + $1))") >"$dir/n$n.log" 2>&1 &
    nodes+=" $!"
    for _ in $(seq 300); do ! psql -X -q -p $((16432 + n)) -c "SELECT count(*) FROM pg_class" >/dev/null 2>&1 || break; sleep 0.1; done
  done
  start_postgres "$dir/primary" 16502
  start_standby "$dir/s1" 16503 $((16502 + $1)) s1
  start_standby "$dir/s2" 16504 $((16502 + $1)) s2
  psql -X -q -p 16502 -c "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (s1,s2)'" -c "SELECT pg_reload_conf()" >/dev/null
}

stop_clusters() {
  for pid in $nodes; do kill "$pid"; wait "$pid" || true; done
  for d in primary s1 s2; do stop_postgres "$dir/$d"; done
}

# medians reads lines with a name and numbers, separated by tabs. It prints one such line for each name, with the median of each column.
medians() {
  awk -F '\t' '
    !count[$1]++ { names[++all] = $1; width[$1] = NF }
    { # Each column is kept sorted.
      for (c = 2; c <= NF; c++) {
        for (i = count[$1]; i > 1 && value[$1, c, i - 1] > $c + 0; i--) value[$1, c, i] = value[$1, c, i - 1]
        value[$1, c, i] = $c + 0
      }
    }
    END {
      for (k = 1; k <= all; k++) {
        name = line = names[k]
        n = count[name]
        for (c = 2; c <= width[name]; c++) line = line "\t" (value[name, c, int((n + 1) / 2)] + value[name, c, int(n / 2) + 1]) / 2
        print line
      }
    }'
}
