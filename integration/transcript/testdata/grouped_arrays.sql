-- Arrays whose equal values differ in their bytes are one group.
create schema grouped_arrays; set search_path to grouped_arrays;
create type pair as (a numeric, b text);
create table t (n numeric[], i interval[], j jsonb[], p pair[]);
insert into t values ('{1.0,2}', '{24 hours}', '{1.0}', '{"(1.0,a)"}'), ('{1.00,2.0}', '{1 day}', '{1}', '{"(1,a)"}'), ('{10}', '{1 hour}', '{2}', '{"(1,b)"}'),
  ('{NULL}', '{}', '{}', '{}'), (null, null, null, null), (null, null, null, null);
select n[1]::int as first, cardinality(n), count(*) from t group by n order by n;
select count(*) from t group by i order by i;
select count(*) from t group by j order by 1;
select count(*) from t group by p order by 1;
select grouping(n), count(*) from t group by rollup (n) order by 1, 2;
select count(*) over (partition by n) from t order by 1;
select count(*) from (select distinct on (n) n from t) s;
set client_min_messages = warning;
drop schema grouped_arrays cascade;
