-- Writes of many rows, with their COMMIT. Each runs on new tables of stock.sql.
DELETE FROM item WHERE id % 10 < 3
UPDATE item SET amount = amount + 1 WHERE id % 2 = 0
UPDATE item SET code = code || 'x', shelf = shelf % 1000 + 1 WHERE id % 5 = 0
INSERT INTO item SELECT id + 1000000, 'new' || code, shelf, amount, at FROM item WHERE id <= 50000
INSERT INTO item SELECT id + 140000, 'new' || code, shelf, 1, at FROM item WHERE id <= 40000 ON CONFLICT (id) DO UPDATE SET amount = item.amount + excluded.amount
INSERT INTO parted SELECT * FROM item
UPDATE touched SET amount = amount + 1
UPDATE page SET views = views + 1
DO $$ BEGIN FOR i IN 1..20000 LOOP UPDATE item SET amount = amount + 1 WHERE id = i * 7; END LOOP; END $$
