# Deploy, verify, log, revert.
from_debian sqitch libdbd-pg-perl
cd "$WORK"
export SQITCH_FULLNAME=Jason SQITCH_EMAIL=jason@example.org
sqitch init fleet --engine pg --target "db:pg://$PGUSER@$PGHOST:$PGPORT/$PGDATABASE"
sqitch add boat -n 'Boats.'
echo 'CREATE TABLE boat (id int)' >deploy/boat.sql
echo 'SELECT id FROM boat' >verify/boat.sql
echo 'DROP TABLE boat' >revert/boat.sql
sqitch tag v1 -n 'The first.'
sqitch deploy
says 'Verify successful' sqitch verify
says 'up-to-date' sqitch status
sqitch revert -y
says Revert sqitch log
