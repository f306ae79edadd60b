# Its own tests.
go_suite xorm.io/xorm/tests@v1.4.3
cp -r --no-preserve=mode "$(go_source xorm.io/xorm@v1.4.3)/tests/testdata" "$WORK"
cd "$WORK"
sql -U postgres -c "ALTER ROLE $PGUSER CREATEDB"
suite -db=postgres -conn_str="$DATABASE_URL" -show_sql=false
