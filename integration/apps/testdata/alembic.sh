# SQLAlchemy reflects every table; Alembic writes a migration, and then finds nothing left to do.
# PYTHON may have other versions of them than Debian's.
from_debian python3-alembic python3-psycopg2
cd "$WORK"
python=${PYTHON:-/usr/bin/python3}
url=${DATABASE_URL/postgres:/postgresql+psycopg2:}
cat >model.py <<'END'
from sqlalchemy import *
from sqlalchemy.dialects.postgresql import INET, JSONB
fleet = MetaData()
Table('port', fleet, Column('id', Integer, Identity(), primary_key=True), Column('address', INET, unique=True, comment='of its office'))
Table('boat', fleet, Column('id', BigInteger, primary_key=True), Column('kind', Enum('bireme', 'trireme', name='kind'), index=True),
      Column('port', ForeignKey('port.id', ondelete='CASCADE')), Column('more', JSONB), CheckConstraint('id > 0'))
END
$python -m alembic init changes
sed -i "s|^sqlalchemy.url.*|sqlalchemy.url = $url|" alembic.ini
sed -i 's/^target_metadata = None/from model import fleet as target_metadata/' changes/env.py
$python -m alembic revision --autogenerate -m first
$python -m alembic upgrade head
$python -m alembic revision --autogenerate -m second
if grep ' op\.' changes/versions/*second.py; then exit 1; fi
$python -W ignore - <<END
from sqlalchemy import *
found = MetaData()
for schema in None, 'pg_catalog':
    found.reflect(create_engine('$url'), schema)
assert found.tables['boat'].c.kind.type.enums == ['bireme', 'trireme'] and len(found.tables) > 60
END
$python -m alembic downgrade base
