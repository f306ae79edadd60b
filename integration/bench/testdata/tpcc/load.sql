-- The tables of TPC-C (revision 5.11, clauses 1.3 and 4.3) with generated rows, for :warehouses warehouses.
CREATE TABLE warehouse (w_id int PRIMARY KEY, w_name varchar(10), w_address varchar(71), w_tax numeric(4, 4), w_ytd numeric(12, 2));
CREATE TABLE district (d_w_id int, d_id int, d_name varchar(10), d_address varchar(71), d_tax numeric(4, 4), d_ytd numeric(12, 2), d_next_o_id int,
  PRIMARY KEY (d_w_id, d_id));
CREATE TABLE customer (c_w_id int, c_d_id int, c_id int, c_first varchar(16), c_last varchar(16), c_address varchar(87), c_since timestamp, c_credit char(2),
  c_credit_lim numeric(12, 2), c_discount numeric(4, 4), c_balance numeric(12, 2), c_ytd_payment numeric(12, 2), c_payment_cnt int, c_delivery_cnt int,
  c_data varchar(500), PRIMARY KEY (c_w_id, c_d_id, c_id));
CREATE TABLE history (h_c_id int, h_c_d_id int, h_c_w_id int, h_d_id int, h_w_id int, h_date timestamp, h_amount numeric(6, 2), h_data varchar(24));
CREATE TABLE orders (o_w_id int, o_d_id int, o_id int, o_c_id int, o_entry_d timestamp, o_carrier_id int, o_ol_cnt int, PRIMARY KEY (o_w_id, o_d_id, o_id));
CREATE TABLE new_order (no_w_id int, no_d_id int, no_o_id int, PRIMARY KEY (no_w_id, no_d_id, no_o_id));
CREATE TABLE order_line (ol_w_id int, ol_d_id int, ol_o_id int, ol_number int, ol_i_id int, ol_supply_w_id int, ol_delivery_d timestamp, ol_quantity int,
  ol_amount numeric(6, 2), ol_dist_info char(24), PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number));
CREATE TABLE item (i_id int PRIMARY KEY, i_im_id int, i_name varchar(24), i_price numeric(5, 2), i_data varchar(50));
CREATE TABLE stock (s_w_id int, s_i_id int, s_quantity int, s_dist char(240), s_ytd int, s_order_cnt int, s_remote_cnt int, s_data varchar(50),
  PRIMARY KEY (s_w_id, s_i_id));

CREATE FUNCTION last_name(n int) RETURNS text LANGUAGE sql IMMUTABLE AS $$
  SELECT s[n / 100 + 1] || s[n / 10 % 10 + 1] || s[n % 10 + 1] FROM (SELECT '{BAR,OUGHT,ABLE,PRI,PRES,ESE,ANTI,CALLY,ATION,EING}'::text[] s) syllables $$;

INSERT INTO item SELECT i, i % 10000 + 1, left(md5(i::text), 20), 1 + i * 37 % 9900 / 100.0, md5((-i)::text) FROM generate_series(1, 100000) i;
INSERT INTO warehouse SELECT w, 'house' || w, repeat(md5(w::text), 2), w * 7 % 20 / 100.0, 300000 FROM generate_series(1, :warehouses) w;
INSERT INTO district SELECT w_id, d, 'part' || d, w_address, d / 100.0, 30000, 3001 FROM warehouse, generate_series(1, 10) d;
INSERT INTO stock SELECT w_id, i_id, 10 + i_id * 13 % 91, repeat(left(i_data, 24), 10), 0, 0, 0, i_data FROM warehouse, item;
INSERT INTO customer SELECT d_w_id, d_id, c, left(md5(c::text), 12), last_name(c % 1000), d_address, now(), CASE c % 10 WHEN 0 THEN 'BC' ELSE 'GC' END,
  50000, c % 50 / 100.0, -10, 10, 1, 0, repeat(md5(c::text), 12) FROM district, generate_series(1, 3000) c;
INSERT INTO history SELECT c_id, c_d_id, c_w_id, c_d_id, c_w_id, now(), 10, c_first FROM customer;
INSERT INTO orders SELECT c_w_id, c_d_id, c_id, c_id * 1009 % 3000 + 1, now(), CASE WHEN c_id <= 2100 THEN c_id % 10 + 1 END, 5 + c_id * 7 % 11 FROM customer;
INSERT INTO new_order SELECT o_w_id, o_d_id, o_id FROM orders WHERE o_carrier_id IS NULL;
INSERT INTO order_line SELECT o_w_id, o_d_id, o_id, n, (o_id * 7919 + o_d_id * 104729 + n * 611) % 100000 + 1, o_w_id,
  CASE WHEN o_carrier_id IS NOT NULL THEN o_entry_d END, 5, CASE WHEN o_carrier_id IS NULL THEN o_id % 9999 + 0.01 ELSE 0 END, left(md5(n::text), 24)
  FROM orders, generate_series(1, o_ol_cnt) n;
CREATE INDEX ON customer (c_w_id, c_d_id, c_last, c_first);
CREATE INDEX ON orders (o_w_id, o_d_id, o_c_id, o_id);
ANALYZE;

-- The five transactions as functions. scripts/tpcc.sh has them as statements.

-- named_customer is the middle one of those with a last name.
CREATE FUNCTION named_customer(w int, d int, name int) RETURNS int LANGUAGE sql STABLE AS $$
  SELECT (array_agg(c_id ORDER BY c_first))[(count(*) + 1) / 2] FROM customer WHERE c_w_id = w AND c_d_id = d AND c_last = last_name(name) $$;

-- An order with an item that does not exist is undone.
CREATE FUNCTION new_order(w int, d int, c int, lines int, items int[], suppliers int[], quantity int) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
  tax numeric; district_tax numeric; discount numeric; price numeric; total numeric := 0; o int; info text;
BEGIN
  SELECT w_tax INTO tax FROM warehouse WHERE w_id = w;
  SELECT c_discount INTO discount FROM customer WHERE c_w_id = w AND c_d_id = d AND c_id = c;
  UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = w AND d_id = d RETURNING d_next_o_id - 1, d_tax INTO o, district_tax;
  INSERT INTO orders VALUES (w, d, o, c, now(), NULL, lines);
  INSERT INTO new_order VALUES (w, d, o);
  FOR n IN 1 .. lines LOOP
    SELECT i_price INTO STRICT price FROM item WHERE i_id = items[n];
    UPDATE stock SET s_quantity = s_quantity - quantity + CASE WHEN s_quantity < quantity + 10 THEN 91 ELSE 0 END, s_ytd = s_ytd + quantity,
      s_order_cnt = s_order_cnt + 1, s_remote_cnt = s_remote_cnt + (suppliers[n] <> w)::int
      WHERE s_w_id = suppliers[n] AND s_i_id = items[n] RETURNING substr(s_dist, d * 24 - 23, 24) INTO info;
    INSERT INTO order_line VALUES (w, d, o, n, items[n], suppliers[n], NULL, quantity, quantity * price, info);
    total := total + quantity * price;
  END LOOP;
  RETURN total * (1 - discount) * (1 + tax + district_tax);
EXCEPTION WHEN no_data_found THEN
  RETURN NULL;
END $$;

CREATE FUNCTION payment(w int, d int, cw int, cd int, c int, name int, amount numeric) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
  house text; part text; balance numeric;
BEGIN
  UPDATE warehouse SET w_ytd = w_ytd + amount WHERE w_id = w RETURNING w_name INTO house;
  UPDATE district SET d_ytd = d_ytd + amount WHERE d_w_id = w AND d_id = d RETURNING d_name INTO part;
  IF c = 0 THEN c := named_customer(cw, cd, name); END IF;
  UPDATE customer SET c_balance = c_balance - amount, c_ytd_payment = c_ytd_payment + amount, c_payment_cnt = c_payment_cnt + 1,
    c_data = CASE c_credit WHEN 'BC' THEN left(concat_ws(' ', c, cd, cw, d, w, amount, c_data), 500) ELSE c_data END
    WHERE c_w_id = cw AND c_d_id = cd AND c_id = c RETURNING c_balance INTO balance;
  INSERT INTO history VALUES (c, cd, cw, d, w, now(), amount, house || '    ' || part);
  RETURN balance;
END $$;

CREATE FUNCTION order_status(w int, d int, c int, name int) RETURNS SETOF order_line LANGUAGE plpgsql STABLE AS $$
DECLARE
  balance numeric; o int;
BEGIN
  IF c = 0 THEN c := named_customer(w, d, name); END IF;
  SELECT c_balance INTO balance FROM customer WHERE c_w_id = w AND c_d_id = d AND c_id = c;
  SELECT max(o_id) INTO o FROM orders WHERE o_w_id = w AND o_d_id = d AND o_c_id = c;
  RETURN QUERY SELECT * FROM order_line WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id = o;
END $$;

CREATE FUNCTION delivery(w int, carrier int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  o int; c int; amount numeric;
BEGIN
  FOR d IN 1 .. 10 LOOP
    SELECT no_o_id INTO o FROM new_order WHERE no_w_id = w AND no_d_id = d ORDER BY no_o_id LIMIT 1 FOR UPDATE;
    CONTINUE WHEN o IS NULL;
    DELETE FROM new_order WHERE no_w_id = w AND no_d_id = d AND no_o_id = o;
    UPDATE orders SET o_carrier_id = carrier WHERE o_w_id = w AND o_d_id = d AND o_id = o RETURNING o_c_id INTO c;
    UPDATE order_line SET ol_delivery_d = now() WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id = o;
    SELECT sum(ol_amount) INTO amount FROM order_line WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id = o;
    UPDATE customer SET c_balance = c_balance + amount, c_delivery_cnt = c_delivery_cnt + 1 WHERE c_w_id = w AND c_d_id = d AND c_id = c;
  END LOOP;
END $$;

CREATE FUNCTION stock_level(w int, d int, threshold int) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
  o int := (SELECT d_next_o_id FROM district WHERE d_w_id = w AND d_id = d);
BEGIN
  RETURN (SELECT count(DISTINCT s_i_id) FROM order_line JOIN stock ON s_w_id = w AND s_i_id = ol_i_id
    WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id >= o - 20 AND ol_o_id < o AND s_quantity < threshold);
END $$;
