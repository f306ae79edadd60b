-- The columns behind a view, which PostgREST reads in pg_rewrite.ev_action.
create schema view_origins; set search_path to view_origins;
create table t (gone int, id int, name text); alter table t drop gone;
create view v as select name, id + 1 as next, id as key from t;
create view joined as select s.key, t.id from (select * from v) s join t on true;
create materialized view m as with w as (select id from t) select id from w;
create view united as select id from t union select id from t;
select ev_class::regclass, m[1] as view_column, m[2]::oid::regclass as origin, m[3] as origin_column
from pg_rewrite r, regexp_matches(substring(r.ev_action::text from '.* :targetList (.*)'), ':resno (\d+) [^{]*?:resorigtbl (\d+) :resorigcol (\d+) ', 'g') m
where ev_class in ('v'::regclass, 'joined'::regclass, 'm'::regclass, 'united'::regclass) order by ev_class::regclass::text, 2;
set client_min_messages = warning;
drop schema view_origins cascade;
