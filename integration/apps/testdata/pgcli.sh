# A session with its special commands, and all that it reads for completion.
from_debian pgcli
cd "$WORK"
export XDG_CONFIG_HOME=$WORK
sql <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE DOMAIN length AS numeric CHECK (VALUE > 0);
CREATE TABLE boat (id serial PRIMARY KEY, name text UNIQUE, kind kind, length length);
CREATE TABLE oar (id int, boat_id int REFERENCES boat);
CREATE VIEW big AS SELECT * FROM boat WHERE length > 30;
CREATE FUNCTION shout(word text, times int DEFAULT 1) RETURNS text LANGUAGE sql AS 'SELECT repeat(upper(word), times)';
END
cat >session.py <<'END'
import os
from pgcli.main import PGCli
from prompt_toolkit.document import Document
cli = PGCli()
cli.connect(os.environ["PGDATABASE"], os.environ["PGHOST"], os.environ["PGUSER"], os.environ["PGPORT"])
def says(text, command):
    output, query = cli._evaluate_command(command)
    assert query.successful and text in "\n".join(output), (command, output)
says("INSERT 0 1", "INSERT INTO boat (name, length) VALUES ('Olympias', 36.9)")
says("OLYMPIAS", "SELECT shout(name) FROM big")
for command, text in {"d boat": "oar_boat_id_fkey", "d+ big": "length", "dt+": "oar", "di": "boat_pkey", "dv": "big", "ds": "boat_id_seq", "df+": "shout",
                      "sf shout": "repeat", "dT+": "trireme", "dD": "VALUE", "dn+": "public", "du": "postgres", "dx": "plpgsql", "l": "template1"}.items():
    says(text, "\\" + command)
cli.completion_refresher._bg_refresh(cli.pgexecute, cli.pgspecial, lambda made: setattr(cli, "completer", made), settings=cli.settings)
for text, offered in {"SELECT * FROM boat b JOIN ": "oar ON oar.boat_id = b.id", "SELECT sho": "shout(", "SELECT 1::ki": "kind"}.items():
    found = [c.text for c in cli.completer.get_completions(Document(text), None)]
    assert any(c.startswith(offered) for c in found), found
END
/usr/bin/python3 session.py
says template1 pgcli --list
