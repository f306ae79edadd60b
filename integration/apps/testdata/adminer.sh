# It runs SQL, lists tables, and shows the structure and the rows of one.
from_debian adminer php-cli php-pgsql curl
cd "$WORK"
cat >index.php <<'END'
<?php // As its manual has it for a server that asks for no password.
function adminer_object() { return new class extends Adminer { function login($user, $password) { return true; } }; }
require '/usr/share/adminer/adminer.php';
END
site=127.0.0.1:$(free_port)
php -S "$site" 2>log &
get() { curl -fsSL -b cookies -c cookies "${@:2}" "$site/$1"; }
soon get ''
get '' -o /dev/null -d "auth[driver]=pgsql&auth[server]=$PGHOST:$PGPORT&auth[username]=$PGUSER&auth[password]=&auth[db]=$PGDATABASE"
here="?pgsql=$PGHOST:$PGPORT&username=$PGUSER&db=$PGDATABASE&ns=public"
token=$(get "$here&sql=" | grep -oP "name=.token. value=.\K[0-9:]+" | tail -1)
says 'Query executed OK' get "$here&sql=" -d "token=$token" --data-urlencode "query=CREATE TABLE boat (id serial PRIMARY KEY, name text); INSERT INTO boat VALUES (1, 'Argo')"
says boat_id_seq get "$here"
says PRIMARY get "$here&table=boat"
says Argo get "$here&select=boat"
