-- The consistency conditions of TPC-C (revision 5.11, clause 3.3.2), but for the eleventh, which holds only before any delivery.
-- The query gives the number of each one that does not hold.
WITH placed AS (SELECT o_w_id w, o_d_id d, max(o_id) newest, sum(o_ol_cnt) lines FROM orders GROUP BY 1, 2),
  waiting AS (SELECT no_w_id w, no_d_id d, max(no_o_id) newest, min(no_o_id) oldest, count(*) orders FROM new_order GROUP BY 1, 2),
  lines AS (SELECT ol_w_id w, ol_d_id d, ol_o_id o, count(*) lines, count(ol_delivery_d) delivered,
    sum(ol_amount) FILTER (WHERE ol_delivery_d IS NOT NULL) amount FROM order_line GROUP BY 1, 2, 3),
  ordered AS (SELECT * FROM orders LEFT JOIN lines ON (w, d, o) = (o_w_id, o_d_id, o_id)),
  paid AS (SELECT h_w_id w, h_d_id d, sum(h_amount) amount FROM history GROUP BY 1, 2),
  accounts AS (SELECT c_balance, c_ytd_payment, coalesce(delivered, 0) delivered, payments FROM customer
    LEFT JOIN (SELECT o_w_id, o_d_id, o_c_id, sum(amount) delivered FROM ordered GROUP BY 1, 2, 3) o ON (o_w_id, o_d_id, o_c_id) = (c_w_id, c_d_id, c_id)
    JOIN (SELECT h_c_w_id, h_c_d_id, h_c_id, sum(h_amount) payments FROM history GROUP BY 1, 2, 3) h ON (h_c_w_id, h_c_d_id, h_c_id) = (c_w_id, c_d_id, c_id))
SELECT 1 FROM warehouse WHERE w_ytd <> (SELECT sum(d_ytd) FROM district WHERE d_w_id = w_id)
UNION SELECT 2 FROM district JOIN placed ON (w, d) = (d_w_id, d_id) LEFT JOIN waiting USING (w, d) WHERE d_next_o_id - 1 <> placed.newest OR d_next_o_id - 1 <> waiting.newest
UNION SELECT 3 FROM waiting WHERE newest - oldest + 1 <> orders
UNION SELECT 4 FROM placed JOIN (SELECT w, d, sum(lines) found FROM lines GROUP BY 1, 2) l USING (w, d) WHERE lines <> found
UNION SELECT 5 FROM orders LEFT JOIN new_order ON (no_w_id, no_d_id, no_o_id) = (o_w_id, o_d_id, o_id) WHERE (o_carrier_id IS NULL) = (no_o_id IS NULL)
UNION SELECT 6 FROM ordered WHERE o_ol_cnt IS DISTINCT FROM lines
UNION SELECT 7 FROM ordered WHERE delivered <> CASE WHEN o_carrier_id IS NULL THEN 0 ELSE lines END
UNION SELECT 8 FROM warehouse WHERE w_ytd <> (SELECT sum(amount) FROM paid WHERE w = w_id)
UNION SELECT 9 FROM district JOIN paid ON (w, d) = (d_w_id, d_id) WHERE d_ytd <> amount
UNION SELECT 10 FROM accounts WHERE c_balance <> delivered - payments
UNION SELECT 12 FROM accounts WHERE c_balance + c_ytd_payment <> delivered;
