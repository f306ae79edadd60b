# Three nodes on one machine: docker compose up, then psql -h 127.0.0.1 -p 5432 -U postgres
# The ports are open on the loopback address only: this is a laboratory, without TLS and passwords.
x-node: &node
  image: polyreme
  build: .
  restart: unless-stopped

services:
  n1:
    <<: *node
    command: [start, --data, /data, --name, n1, --insecure, --sql-addr, "0.0.0.0:5432", --peer-addr, "0.0.0.0:7432", --http-addr, "0.0.0.0:8432", --advertise-peer-addr, "n1:7432", --advertise-sql-addr, "n1:5432"]
    ports: ["127.0.0.1:5432:5432", "127.0.0.1:8432:8432"]
    volumes: ["n1:/data"]
  n2:
    <<: *node
    command: [start, --data, /data, --name, n2, --insecure, --sql-addr, "0.0.0.0:5432", --peer-addr, "0.0.0.0:7432", --http-addr, "0.0.0.0:8432", --advertise-peer-addr, "n2:7432", --advertise-sql-addr, "n2:5432", --join, "n1:7432"]
    ports: ["127.0.0.1:5433:5432", "127.0.0.1:8433:8432"]
    volumes: ["n2:/data"]
    depends_on: [n1]
  n3:
    <<: *node
    command: [start, --data, /data, --name, n3, --insecure, --sql-addr, "0.0.0.0:5432", --peer-addr, "0.0.0.0:7432", --http-addr, "0.0.0.0:8432", --advertise-peer-addr, "n3:7432", --advertise-sql-addr, "n3:5432", --join, "n1:7432"]
    ports: ["127.0.0.1:5434:5432", "127.0.0.1:8434:8432"]
    volumes: ["n3:/data"]
    depends_on: [n1]

volumes:
  n1:
  n2:
  n3:
