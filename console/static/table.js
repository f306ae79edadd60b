// One table: its size and use, its columns, indexes and constraints, and who has locks on it.
import { html } from './view.js';
import { select, usePolled } from './api.js';
import { Card, Facts, Loaded, Note, Table, When, bytes, count, number, text } from './parts.js';

const sql = (oid) => `
  SELECT schemaname || '.' || relname AS name, pg_table_size(relid) AS size, pg_indexes_size(relid) AS indexes, n_live_tup, seq_scan, seq_tup_read, idx_scan,
    n_tup_ins, n_tup_upd, n_tup_del, (1000 * extract(epoch FROM greatest(last_analyze, last_autoanalyze)))::int8 AS analyzed
  FROM pg_stat_user_tables WHERE relid = ${oid};

  SELECT attname AS name, format_type(atttypid, atttypmod) || CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END AS type, pg_get_expr(adbin, adrelid) AS fallback
  FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum WHERE attrelid = ${oid} AND attnum > 0 AND NOT attisdropped ORDER BY attnum;

  SELECT pg_get_indexdef(indexrelid) AS definition, pg_relation_size(indexrelid) AS size, idx_scan FROM pg_stat_user_indexes WHERE relid = ${oid} ORDER BY indexrelname;

  SELECT conname AS name, pg_get_constraintdef(oid) AS definition FROM pg_constraint WHERE conrelid = ${oid} ORDER BY 1;

  SELECT l.pid, a.usename, l.mode, CASE WHEN l.granted THEN 'holds' ELSE 'waits' END AS state, a.query
  FROM pg_locks l LEFT JOIN pg_stat_activity a USING (pid)
  WHERE l.relation = ${oid} AND a.datname = current_database() AND l.pid <> pg_backend_pid() ORDER BY l.granted DESC, l.pid`;

const columns = [text('Name', 'name'), text('Type', 'type'), text('Default', 'fallback', 'wide code')];
const indexes = [text('Definition', 'definition', 'wide code'), number('Size', 'size', bytes), number('Scans', 'idx_scan')];
const constraints = [text('Name', 'name'), text('Definition', 'definition', 'wide code')];
const locks = [text('PID', 'pid'), text('Role', 'usename'), text('Mode', 'mode'), text('State', 'state'), text('Statement', 'query', 'wide code')];

export function OneTable({ subject }) {
  const state = usePolled((signal) => select(sql(Number(subject) >>> 0), signal), 5, []);
  return html`
    <h1>Table ${state.data?.[0][0]?.name}</h1>
    <${Loaded} state=${state}>${([[t], ...rows]) => (!t ? html`<${Note} level="warning" text="This database has no such table." />` : html`
      <${Card} title="Size and use"><${Facts} of=${{
        Rows: count(t.n_live_tup), Size: bytes(t.size), Indexes: bytes(t.indexes), Analyzed: html`<${When} time=${t.analyzed} />`,
        'Sequential scans': count(t.seq_scan), 'Rows read by them': count(t.seq_tup_read), 'Index scans': count(t.idx_scan),
        Inserted: count(t.n_tup_ins), Updated: count(t.n_tup_upd), Deleted: count(t.n_tup_del),
      }} /><//>
      <${Card} title="Locks"><${Table} columns=${locks} rows=${rows[3]} empty="Nobody has a lock on it." /><//>
      <${Card} title="Columns"><${Table} columns=${columns} rows=${rows[0]} empty="It has no columns." /><//>
      <${Card} title="Indexes"><${Table} columns=${indexes} rows=${rows[1]} empty="It has no indexes." /><//>
      <${Card} title="Constraints"><${Table} columns=${constraints} rows=${rows[2]} empty="It has no constraints." /><//>`)}
    <//>`;
}
