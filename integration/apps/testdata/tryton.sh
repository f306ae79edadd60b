# Installation with a module, three clients that create and search parties, an update of all modules.
from_debian tryton-server tryton-modules-party tryton-proteus python3-psycopg2
cd "$WORK"
printf '[database]\nuri = postgresql://\npath = %s\n' "$WORK" >trytond.conf
echo 'many rows, one stroke' >password
export TRYTOND_CONFIG=$WORK/trytond.conf TRYTONPASSFILE=$WORK/password
trytond-admin -c trytond.conf -d "$PGDATABASE" --email jason@example.org -u party --activate-dependencies
cat >client.py <<'END'
import os, sys
from proteus import Model, config
config.set_trytond("postgresql:///" + os.environ["PGDATABASE"], config_file="trytond.conf")
Party = Model.get("party.party")
name = "Rower " + sys.argv[1]
for n in range(5):
    party = Party(name=f"{name}/{n}")
    party.addresses[0].city = "Iolcus"
    party.contact_mechanisms.new(type="email", value=f"oar{n}@example.org")
    party.save()
party.delete()
assert len(Party.find([("rec_name", "ilike", name.lower() + "/%"), ("addresses.city", "=", "Iolcus")])) == 4
END
together 3 /usr/bin/python3 client.py
trytond-admin -c trytond.conf -d "$PGDATABASE" --all
says 12 sql -c 'SELECT count(DISTINCT code) FROM party_party'
