# Sourced by benchmarks: TPC-C as scripts of pgbench, without its think times. Each transaction chooses its warehouse at random.
tpcc_files=integration/bench/testdata/tpcc

# tpcc_load PORT WAREHOUSES
tpcc_load() { psql -X -q -p "$1" -v ON_ERROR_STOP=1 -v warehouses="$2" -f "$tpcc_files/load.sql"; }

# tpcc_check PORT fails unless the consistency conditions hold. With nested loops PostgreSQL may take many minutes for them.
tpcc_check() {
  local broken
  broken=$(psql -X -Atq -p "$1" -v ON_ERROR_STOP=1 -c "SET enable_nestloop = off" -f "$tpcc_files/consistency.sql")
  [ -z "$broken" ] || { echo "TPC-C at port $1: these consistency conditions do not hold:" $broken >&2; return 1; }
}

# tpcc_flags DIR FORM WAREHOUSES writes the scripts of a form, statements or functions, and prints the flags that run them.
tpcc_flags() {
  local weighted name
  for weighted in new_order@45 payment@43 order_status@4 delivery@4 stock_level@4; do
    name=${weighted%@*}
    { tpcc_inputs "$name"; "tpcc_${name}_$2"; } >"$1/$name.$2.sql"
    printf -- '-f %s ' "$1/$name.$2.sql@${weighted#*@}"
  done
  echo "-D warehouses=$3 -M prepared --max-tries=20"
}

# nurand A FROM TO is the skewed random number of clause 2.1.6.
nurand() { echo "(random(0, $1) | random($2, $3)) % ($3 - $2 + 1) + $2"; }

tpcc_inputs() {
  printf '\\set %s\n' 'w random(1, :warehouses)' 'd random(1, 10)' "c $(nurand 1023 1 3000)" "name $(nurand 255 0 999)" 'carrier random(1, 10)' 'threshold random(10, 20)'
  case $1 in
  new_order)
    printf '\\set %s\n' 'lines random(5, 15)' 'quantity random(1, 10)' 'undone random(1, 100) = 1'
    for n in $(seq 15); do
      printf '\\set %s\n' "item$n CASE WHEN :undone AND :lines = $n THEN 0 ELSE $(nurand 8191 1 100000) END" \
        "supplier$n CASE WHEN random(1, 100) = 1 THEN random(1, :warehouses) ELSE :w END"
    done
    ;;
  payment | order_status)
    printf '\\set %s\n' 'c CASE WHEN random(1, 100) <= 60 THEN 0 ELSE :c END' 'amount random(1, 5000)' 'remote random(1, 100) <= 15' \
      'cw CASE WHEN :remote THEN random(1, :warehouses) ELSE :w END' 'cd CASE WHEN :remote THEN random(1, 10) ELSE :d END'
    ;;
  esac
}

tpcc_new_order_functions() {
  echo "SELECT new_order(:w, :d, :c, :lines, ARRAY[$(seq -s , -f ':item%g::int' 15)], ARRAY[$(seq -s , -f ':supplier%g::int' 15)], :quantity);"
}
tpcc_payment_functions() { echo 'SELECT payment(:w, :d, :cw, :cd, :c, :name, :amount);'; }
tpcc_order_status_functions() { echo 'SELECT * FROM order_status(:w, :d, :c, :name);'; }
tpcc_delivery_functions() { echo 'SELECT delivery(:w, :carrier);'; }
tpcc_stock_level_functions() { echo 'SELECT stock_level(:w, :d, :threshold);'; }

tpcc_new_order_statements() {
  cat <<'SQL'
BEGIN;
SELECT w_tax FROM warehouse WHERE w_id = :w;
SELECT c_discount, c_last, c_credit FROM customer WHERE c_w_id = :w AND c_d_id = :d AND c_id = :c;
UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = :w AND d_id = :d RETURNING d_next_o_id - 1 AS o, d_tax \gset
INSERT INTO orders VALUES (:w, :d, :o, :c, now(), NULL, :lines);
INSERT INTO new_order VALUES (:w, :d, :o);
SQL
  for n in $(seq 15); do
    cat <<SQL
\\if :lines >= $n AND :item$n > 0
SELECT i_price AS price, i_name, i_data FROM item WHERE i_id = :item$n \\gset
UPDATE stock SET s_quantity = s_quantity - :quantity + CASE WHEN s_quantity < :quantity + 10 THEN 91 ELSE 0 END, s_ytd = s_ytd + :quantity,
  s_order_cnt = s_order_cnt + 1, s_remote_cnt = s_remote_cnt + (s_w_id <> :w)::int
  WHERE s_w_id = :supplier$n AND s_i_id = :item$n RETURNING substr(s_dist, :d * 24 - 23, 24) AS info \\gset
INSERT INTO order_line VALUES (:w, :d, :o, $n, :item$n, :supplier$n, NULL, :quantity, :quantity::int * :price::numeric, :info);
\\endif
SQL
  done
  printf '%s\n' '\if :undone' 'ROLLBACK;' '\else' 'COMMIT;' '\endif'
}

# tpcc_by_name W D finds the customer by the last name, where the inputs give no number.
tpcc_by_name() {
  printf '%s\n' '\if :c = 0' \
    "SELECT (array_agg(c_id ORDER BY c_first))[(count(*) + 1) / 2] AS c FROM customer WHERE c_w_id = $1 AND c_d_id = $2 AND c_last = last_name(:name) \\gset" '\endif'
}

tpcc_payment_statements() {
  cat <<SQL
BEGIN;
UPDATE warehouse SET w_ytd = w_ytd + :amount WHERE w_id = :w RETURNING w_name, w_address \\gset
UPDATE district SET d_ytd = d_ytd + :amount WHERE d_w_id = :w AND d_id = :d RETURNING d_name, d_address \\gset
$(tpcc_by_name :cw :cd)
UPDATE customer SET c_balance = c_balance - :amount, c_ytd_payment = c_ytd_payment + :amount, c_payment_cnt = c_payment_cnt + 1,
  c_data = CASE c_credit WHEN 'BC' THEN left(concat_ws(' ', c_id, c_d_id, c_w_id, :d::int, :w::int, :amount::int, c_data), 500) ELSE c_data END
  WHERE c_w_id = :cw AND c_d_id = :cd AND c_id = :c RETURNING c_first, c_last, c_address, c_balance;
INSERT INTO history VALUES (:c, :cd, :cw, :d, :w, now(), :amount, :w_name::text || '    ' || :d_name::text);
COMMIT;
SQL
}

tpcc_order_status_statements() {
  cat <<SQL
BEGIN;
$(tpcc_by_name :w :d)
SELECT c_balance, c_first, c_last FROM customer WHERE c_w_id = :w AND c_d_id = :d AND c_id = :c;
SELECT max(o_id) AS o FROM orders WHERE o_w_id = :w AND o_d_id = :d AND o_c_id = :c \\gset
SELECT * FROM order_line WHERE ol_w_id = :w AND ol_d_id = :d AND ol_o_id = :o;
COMMIT;
SQL
}

tpcc_delivery_statements() {
  echo 'BEGIN;'
  for d in $(seq 10); do
    cat <<SQL
SELECT coalesce((SELECT no_o_id FROM new_order WHERE no_w_id = :w AND no_d_id = $d ORDER BY no_o_id LIMIT 1 FOR UPDATE), 0) AS o \\gset
\\if :o > 0
DELETE FROM new_order WHERE no_w_id = :w AND no_d_id = $d AND no_o_id = :o;
UPDATE orders SET o_carrier_id = :carrier WHERE o_w_id = :w AND o_d_id = $d AND o_id = :o RETURNING o_c_id AS c \\gset
UPDATE order_line SET ol_delivery_d = now() WHERE ol_w_id = :w AND ol_d_id = $d AND ol_o_id = :o;
SELECT sum(ol_amount) AS amount FROM order_line WHERE ol_w_id = :w AND ol_d_id = $d AND ol_o_id = :o \\gset
UPDATE customer SET c_balance = c_balance + :amount, c_delivery_cnt = c_delivery_cnt + 1 WHERE c_w_id = :w AND c_d_id = $d AND c_id = :c;
\\endif
SQL
  done
  echo 'COMMIT;'
}

tpcc_stock_level_statements() {
  cat <<'SQL'
SELECT d_next_o_id AS o FROM district WHERE d_w_id = :w AND d_id = :d \gset
SELECT count(DISTINCT s_i_id) FROM order_line JOIN stock ON s_w_id = :w AND s_i_id = ol_i_id
  WHERE ol_w_id = :w AND ol_d_id = :d AND ol_o_id >= :o - 20 AND ol_o_id < :o AND s_quantity < :threshold;
SQL
}
