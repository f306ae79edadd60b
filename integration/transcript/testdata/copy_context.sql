-- The error of a constraint or a trigger names the row of COPY.
create schema copy_context; set search_path to copy_context;
create table t (id int primary key, n int not null check (n > 0), note text, up int references t);
copy t (id, n) from stdin;
1	1
2	\N
\.
copy t (id, n) from stdin;
1	1
2	2
1	3
\.
begin;
copy t (id, n, note) from stdin with (format csv, header);
id,n,note
1,1,"two
lines"
2,2,
3,0,none
\.
rollback;
copy t (id, n, up) from stdin;
1	1	7
\.
create function refuse() returns trigger language plpgsql as $$ begin if new.n = 13 then raise 'bad luck'; end if; return new; end $$;
create trigger refuse before insert on t for each row execute function refuse();
copy t (id, n) from stdin;
1	1
2	13
\.
copy t (id, n) from stdin;
1	1
2	2
3	-1
\.
create table p (id int) partition by range (id); create table p1 partition of p for values from (0) to (10);
copy p from stdin;
1
10
\.
set client_min_messages = warning;
drop schema copy_context cascade;
