# The migrations of Hydra and of Kratos as they run them: by version, each in a transaction
# unless it says otherwise, and the one for PostgreSQL in the place of that for all.
for program in hydra/v2@v2.3.0 kratos@v1.3.1; do
  source=$(go_source "github.com/ory/$program")
  folders=("$source/persistence/sql/migrations")
  [[ $program == hydra* ]] || folders+=("$(go_source github.com/ory/x@v0.0.675)/networkx/migrations")
  find "${folders[@]}" -name '*.up.sql' -not -path '*/legacy/*' -not -path '*/templates/*' -printf '%f %p\n' |
    awk '$1 ~ /\.(mysql|sqlite3?|cockroach)\./ { next }
      { split($1, name, "_"); if ($1 ~ /\.postgres\./ || !(name[1] in file)) file[name[1]] = $2 }
      END { for (version in file) print version, file[version] }' | sort |
    awk '{ print /\.autocommit\./ ? "\\i " $2 : "BEGIN;\n\\i " $2 "\nCOMMIT;" }' >"$WORK/up.sql"
  psql -Xq -v ON_ERROR_STOP=1 -c 'SET client_min_messages = error' -c 'DROP SCHEMA public CASCADE; CREATE SCHEMA public' -f "$WORK/up.sql"
  says t psql -XAtc "SELECT count(*) > 12 FROM pg_tables WHERE schemaname = 'public'"
done
