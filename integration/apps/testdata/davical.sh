# Its script makes two roles and a database. Three clients put events that repeat; then reports by time, a sync, free and busy times.
from_debian davical php-cli
cd "$WORK"
export PGUSER=postgres
dropdb --if-exists davical
/usr/share/davical/dba/create-database.sh davical rowing 2>&1 | tee install.log
if grep -i -e error -e failed install.log; then exit 1; fi
port=$(free_port)
PHP_CLI_SERVER_WORKERS=3 setsid php -S "127.0.0.1:$port" -t /usr/share/davical/htdocs 2>server.log &
trap "kill -- -$!" EXIT
dav() { curl -sS --fail-with-body -u admin:rowing -X "$1" "http://127.0.0.1:$port/caldav.php/admin/$2" "${@:3}"; }
report() { dav REPORT trips/ -H 'Content-Type: text/xml' -H 'Depth: 1' -d "$1"; }
put() {
  printf '%s\r\n' BEGIN:VCALENDAR VERSION:2.0 PRODID:test BEGIN:VEVENT "UID:trip$1" "SUMMARY:Trip $1" DTSTAMP:20240101T000000Z \
    "DTSTART:2024010$1T080000Z" "DTEND:2024010$1T100000Z" 'RRULE:FREQ=WEEKLY;COUNT=10' END:VEVENT END:VCALENDAR |
    dav PUT "trips/$1.ics" -H 'Content-Type: text/calendar' --data-binary @-
}
soon dav OPTIONS ''
dav MKCALENDAR trips/
together 3 put
put 2
says trips/3.ics dav PROPFIND trips/ -H 'Depth: 1'
says 'Trip 2' report '<calendar-query xmlns="urn:ietf:params:xml:ns:caldav"><prop xmlns="DAV:"><calendar-data xmlns="urn:ietf:params:xml:ns:caldav"/></prop>
  <filter><comp-filter name="VCALENDAR"><comp-filter name="VEVENT"><time-range start="20240116T000000Z" end="20240117T000000Z"/>
  </comp-filter></comp-filter></filter></calendar-query>'
says 20240116T080000Z/ report '<free-busy-query xmlns="urn:ietf:params:xml:ns:caldav"><time-range start="20240116T000000Z" end="20240117T000000Z"/></free-busy-query>'
dav DELETE trips/1.ics
says trips/2.ics report '<sync-collection xmlns="DAV:"><sync-token/><sync-level>1</sync-level><prop><getetag/></prop></sync-collection>'
if grep 'SQL error' server.log; then exit 1; fi
