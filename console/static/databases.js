// Databases, and the tables and indexes of one database.
import { html } from './view.js';
import { select, usePolled } from './api.js';
import { Card, Loaded, Pill, Table, bytes, number, text } from './parts.js';

const sql = `
  SELECT d.datname, pg_get_userbyid(d.datdba) AS owner, s.numbackends, s.xact_commit, s.xact_rollback, s.deadlocks,
    CASE WHEN has_database_privilege(d.oid, 'CONNECT') THEN pg_database_size(d.oid) END AS size
  FROM pg_database d JOIN pg_stat_database s ON s.datid = d.oid WHERE NOT d.datistemplate ORDER BY 1;

  SELECT relid::int8, schemaname || '.' || relname AS name, pg_table_size(relid) AS size, pg_indexes_size(relid) AS indexes,
    n_live_tup, seq_scan, idx_scan, n_tup_ins, n_tup_upd, n_tup_del
  FROM pg_stat_user_tables ORDER BY 3 DESC, 2;

  SELECT s.indexrelname AS name, s.schemaname || '.' || s.relname AS of, pg_relation_size(s.indexrelid) AS size,
    s.idx_scan, s.idx_tup_read, (s.idx_scan = 0 AND NOT i.indisunique)::int AS unused
  FROM pg_stat_user_indexes s JOIN pg_index i USING (indexrelid) ORDER BY 3 DESC, 1`;

const databases = [
  text('Name', 'datname'), text('Owner', 'owner'), number('Size', 'size', bytes), number('Sessions', 'numbackends'),
  number('Commits', 'xact_commit'), number('Rollbacks', 'xact_rollback'), number('Deadlocks', 'deadlocks'),
];
const tables = [
  { ...text('Name', 'name'), show: (name, t) => html`<a href="#table/${t.relid}">${name}</a>` },
  number('Rows', 'n_live_tup'), number('Size', 'size', bytes), number('Indexes', 'indexes', bytes),
  number('Sequential scans', 'seq_scan'), number('Index scans', 'idx_scan'),
  number('Inserted', 'n_tup_ins'), number('Updated', 'n_tup_upd'), number('Deleted', 'n_tup_del'),
];
const indexes = [
  { ...text('Name', 'name'), show: (name, i) => html`${name} ${i.unused === 1 && html`<${Pill} level="warning">unused<//>`}` },
  text('Table', 'of'), number('Size', 'size', bytes), number('Scans', 'idx_scan'), number('Rows read', 'idx_tup_read'),
];

export function Databases({ database }) {
  const state = usePolled((signal) => select(sql, signal), 15, []);
  return html`
    <div class="bar"><h1>Databases</h1><button onClick=${state.reload}>Refresh</button></div>
    <${Loaded} state=${state}>${(rows) => html`
      <${Card} title="All databases"><${Table} columns=${databases} rows=${rows[0]} /><//>
      <${Card} title="Tables of ${database}"><${Table} columns=${tables} rows=${rows[1]} search="Find a table" empty="This database has no tables." /><//>
      <${Card} title="Indexes of ${database}"><${Table} columns=${indexes} rows=${rows[2]} search="Find an index" empty="This database has no indexes." /><//>`}
    <//>`;
}
