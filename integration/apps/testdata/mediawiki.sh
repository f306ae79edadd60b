# The installer, edits, jobs, search.
from_debian mediawiki php-cli php-pgsql php-intl
wiki() { php "/usr/share/mediawiki/maintenance/$1.php" "${@:2}"; }
wiki install --dbtype postgres --dbserver "$PGHOST" --dbport "$PGPORT" --dbname "$PGDATABASE" --dbuser "$PGUSER" --dbpass none \
  --confpath "$WORK" --pass 'many rows, one stroke' Fleet Admin
export MW_CONFIG_FILE=$WORK/LocalSettings.php
wiki update --quick
echo 'A boat.' | wiki edit Argo
echo 'A boat with fifty [[oar]]s. [[Category:Boats]]' | wiki edit Argo
wiki runJobs
says fifty wiki getText Argo
says Argo wiki eval <<<'foreach (MediaWiki\MediaWikiServices::getInstance()->newSearchEngine()->searchText("fifty") as $hit) echo $hit->getTitle();'
