# Migrations, the server, a feed, search.
from_go miniflux.app/v2@v2.3.5
port=$(free_port) feed=$(free_port)
node -e "http.createServer((_, r) => r.end('<rss version=\"2.0\"><channel><title>Harbour</title><link>http://example.org</link>' +
  '<item><title>Rowing boats</title><link>http://example.org/1</link></item><item><title>Sails</title><link>http://example.org/2</link></item>' +
  '</channel></rss>')).listen($feed)" &
miniflux.app -migrate
LISTEN_ADDR=127.0.0.1:$port CREATE_ADMIN=1 ADMIN_USERNAME=admin ADMIN_PASSWORD=password FETCHER_ALLOW_PRIVATE_NETWORKS=1 miniflux.app &
api() { curl -sS --fail-with-body -u admin:password -X "$1" "http://127.0.0.1:$port/v1/$2" "${@:3}"; }
soon api GET me
says '"feed_id":1' api POST feeds -d "{\"feed_url\": \"http://127.0.0.1:$feed/\", \"category_id\": 1}"
api PUT feeds/1/refresh
says '"total":1' api GET 'entries?search=boat'
api PUT feeds/1/mark-all-as-read
says '"reads":{"1":2}' api GET feeds/counters
api DELETE feeds/1
miniflux.app -run-cleanup-tasks
