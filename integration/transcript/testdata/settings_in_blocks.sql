-- Writes of a block run under the settings of their statement, also where these change.
create schema settings_in_blocks; set search_path to settings_in_blocks; set client_min_messages to warning;
create table e(i int, at timestamptz, t text); create table src(ts timestamp); insert into src values ('2024-06-01 12:00');
begin; set timezone to 'Asia/Tokyo'; insert into e select 1, ts, ts::timestamptz::text from src; set timezone to 'UTC'; insert into e select 2, ts, ts::timestamptz::text from src; select * from e order by i; commit;
select * from e order by i;
begin; insert into e select 3, ts from src; savepoint a; set local timezone to 'Asia/Tokyo'; insert into e select 4, ts from src; rollback to a; insert into e select 5, ts from src; set local timezone to 'America/New_York'; update e set at = ts from src where i = 3; commit;
select * from e order by i;
begin; set local timezone to 'Asia/Tokyo'; select ts::timestamptz from src; insert into e select 6, ts from src; select i, at, at::text from e where i = 6; alter table e add column w timestamptz default timestamp '2024-01-01 00:00'; set local timezone to 'UTC'; update e set t = at::text where i = 6; commit;
select * from e where i = 6;
begin isolation level serializable; select at::text from e where i = 1; set local timezone to 'Asia/Tokyo'; select at::text from e where i = 1; update e set t = at::text where i = 1; set local datestyle to 'German'; select at::text from e where i = 1; commit;
select * from e where i = 1;
begin; insert into e select 7, ts from src; insert into e values (8, '2024-06-01 12:00'); set local timezone to 'Asia/Tokyo'; insert into e values (9, '2024-06-01 12:00'); insert into e select 10, ts from src returning at; rollback;
prepare p as insert into e select 11, ts, current_setting('settings_in_blocks.who', true) from src;
set settings_in_blocks.who to 'a'; execute p;
set settings_in_blocks.who to 'b'; execute p;
begin; set local settings_in_blocks.who to 'c'; execute p; set local settings_in_blocks.who to 'd'; execute p; commit;
select i, t from e where i = 11 order by t;
drop schema settings_in_blocks cascade;

-- A function that fails takes its SET back, whenever it began to write.
CREATE TABLE set_then (tenant text);
CREATE FUNCTION set_then() RETURNS int LANGUAGE plpgsql AS $$
BEGIN SET app.tenant = 'other'; INSERT INTO set_then VALUES (''); RAISE 'no'; END $$;
SET app.tenant = 'own';
SELECT set_then();
SHOW app.tenant;
-- set_config works at every level.
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT set_config('app.tenant', 'first', true);
INSERT INTO set_then VALUES (current_setting('app.tenant'));
SELECT set_config('app.tenant', 'second', true);
INSERT INTO set_then VALUES (current_setting('app.tenant'));
COMMIT;
SELECT tenant, current_setting('app.tenant') FROM set_then;
DROP TABLE set_then;
DROP FUNCTION set_then;
