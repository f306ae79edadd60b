# The schemas of twelve more programs load, and so do their dumps.
while read -r package file; do
  once apt-get download -qq "$package"
  dpkg-deb --fsys-tarfile "$package"_*.deb | tar -xO "./$file" | zcat -f >"$WORK/schema.sql"
  for script in schema dump; do
    echo "$package: $script"
    psql -Xq -v ON_ERROR_STOP=1 -o /dev/null -c 'SET client_min_messages = error' \
      -c 'DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE EXTENSION pgcrypto' -f "$WORK/$script.sql"
    [ $script = dump ] || pg_dump --no-privileges -f "$WORK/dump.sql"
  done
done <<'END'
bacula-director-pgsql usr/share/dbconfig-common/data/bacula-director-pgsql/install/pgsql
davical usr/share/davical/dba/rrule_functions.sql
ejabberd usr/share/ejabberd/sql/pg.new.sql
freeradius-config etc/freeradius/3.0/mods-config/sql/main/postgresql/schema.sql
icingadb usr/share/icingadb/schema/pgsql/schema.sql
icinga2-ido-pgsql usr/share/icinga2-ido-pgsql/schema/pgsql.sql
icingaweb2-module-director usr/share/icingaweb2/modules/director/schema/pgsql.sql
kea-admin usr/share/kea/scripts/pgsql/dhcpdb_create.pgsql
ledgersmb usr/share/ledgersmb/sql/Pg-database.sql
request-tracker5 usr/share/request-tracker5/etc/schema.Pg
roundcube-core usr/share/roundcube/SQL/postgres.initial.sql
zabbix-server-pgsql usr/share/zabbix-server-pgsql/schema.sql.gz
END
