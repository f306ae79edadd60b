# All its upgrades; three clients make domains, mailboxes and aliases. The package is only unpacked, for it wants a web server.
from_debian php-cli php-pgsql php-mbstring
once apt-get download -qq postfixadmin
dpkg-deb -x postfixadmin_*.deb "$WORK"
cd "$WORK/usr/share/postfixadmin"
rm config.inc.php config.local.php templates_c
mkdir templates_c
cp "$WORK/etc/postfixadmin/config.inc.php" .
echo '<?php $dbtype = $dbuser = $dbpass = $dbname = "";' >dbconfig.inc.php
cat >config.local.php <<'END'
<?php
$CONF = ['configured' => true, 'database_type' => 'pgsql', 'database_host' => getenv('PGHOST'), 'database_port' => getenv('PGPORT'),
  'database_user' => getenv('PGUSER'), 'database_name' => getenv('PGDATABASE'), 'emailcheck_resolve_domain' => 'NO',
  'quota' => 'YES', 'used_quotas' => 'YES'] + $CONF;
END
says 'updating to' php public/upgrade.php
says 'up to date' php public/upgrade.php
admin() { php scripts/postfixadmin-cli.php "$@"; }
fill() {
  admin domain add "fleet$1.example" --mailboxes 5 --aliases 10
  admin mailbox add "jason@fleet$1.example" --password oars50 --password2 oars50 --name Jason --quota 5 --welcome-mail 0
  admin alias add "crew@fleet$1.example" --goto "jason@fleet$1.example"
  admin mailbox update "jason@fleet$1.example" --name Iason
}
together 3 fill
admin aliasdomain add fleet3.example --target-domain fleet1.example
sql -c "INSERT INTO quota2 VALUES ('jason@fleet1.example', 1000, 1)" -c "INSERT INTO quota2 VALUES ('jason@fleet1.example', 500, 1)"
says 1500 sql -c 'SELECT bytes FROM quota2' # its trigger adds them up for Dovecot
says Iason admin mailbox view jason@fleet1.example
says fleet1.example admin domain view fleet1.example
admin domain delete fleet2.example
says 2 sql -c 'SELECT count(*) FROM mailbox'
