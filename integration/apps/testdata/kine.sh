# etcd's own client creates, updates, reads and watches, while kine compacts.
from_debian etcd-client
go_program github.com/k3s-io/kine@v0.17.6 <"$(go_source github.com/k3s-io/kine@v0.17.6)/main.go"
export ETCDCTL_ENDPOINTS=127.0.0.1:$(free_port)
program --endpoint "$DATABASE_URL" --listen-address "$ETCDCTL_ENDPOINTS" --metrics-bind-address 0 \
  --compact-interval 1s --compact-min-retain 20 2>"$WORK/log" &
soon etcdctl get /boats/none
etcdctl watch --prefix /boats/ >"$WORK/seen" &
printf 'mod("/boats/argo") = "0"\n\nput /boats/argo built\n\n\n' | says SUCCESS etcdctl txn
seq 200 | xargs -P4 -I{} etcdctl put /boats/{} oar-{} >/dev/null
etcdctl put /boats/argo sunk
says sunk etcdctl get /boats/argo
[ "$(etcdctl get --prefix /boats/ | grep -c oar-)" = 200 ]
soon grep sunk "$WORK/seen"
soon grep 'COMPACT deleted' "$WORK/log"
if grep 'level=\(error\|fatal\)' "$WORK/log"; then exit 1; fi
