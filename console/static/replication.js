// Logical replication in both directions: the slots that others read, and the subscriptions by which this cluster follows others.
import { html } from './view.js';
import { select, usePolled } from './api.js';
import { Card, Loaded, Pill, Table, When, bytes, number, text } from './parts.js';

const sql = `
  SELECT slot_name, database, plugin, CASE WHEN wal_status = 'lost' THEN 'lost' WHEN active THEN 'read' ELSE 'unread' END AS state,
    (pg_current_wal_lsn() - restart_lsn)::int8 AS kept, safe_wal_size FROM pg_replication_slots ORDER BY 1;

  SELECT s.oid::int8 AS key, s.subname, d.datname, array_to_string(s.subpublications, ', ') AS publications,
    CASE WHEN NOT s.subenabled THEN 'disabled' WHEN w.pid IS NULL THEN 'not connected' ELSE 'following' END AS state,
    w.received_lsn::text, 1000 * extract(epoch FROM w.last_msg_receipt_time) AS heard, e.apply_error_count, e.sync_error_count
  FROM pg_subscription s JOIN pg_database d ON d.oid = s.subdbid
    LEFT JOIN pg_stat_subscription w ON w.subid = s.oid AND w.relid IS NULL LEFT JOIN pg_stat_subscription_stats e ON e.subid = s.oid
  ORDER BY 3, 2;

  SELECT s.subname, r.srrelid::int8 AS relid, r.srrelid::regclass::text AS name,
    CASE r.srsubstate WHEN 'i' THEN 'waiting' WHEN 'd' THEN 'copying' WHEN 'r' THEN 'ready' ELSE 'catching up' END AS state
  FROM pg_subscription_rel r JOIN pg_subscription s ON s.oid = r.srsubid ORDER BY r.srsubstate = 'r', 1, 3`;

const levels = { read: 'ok', following: 'ok', ready: 'ok', unread: 'warning', disabled: 'warning', lost: 'failure', 'not connected': 'failure' };
const state = { ...text('State', 'state'), show: (is) => html`<${Pill} level=${levels[is]}>${is}<//>` };

const slots = [
  text('Name', 'slot_name'), text('Database', 'database'), text('Plugin', 'plugin'), state, number('Keeps', 'kept', bytes), number('Until it is lost', 'safe_wal_size', bytes),
];
const subscriptions = [
  text('Name', 'subname'), text('Database', 'datname'), text('Publications', 'publications'), state, text('Received up to', 'received_lsn'),
  { ...text('Last message', 'heard'), show: (time) => time && html`<${When} time=${time} />` },
  number('Errors in applying', 'apply_error_count'), number('Errors in copying', 'sync_error_count'),
];
const tables = [{ ...text('Table', 'name'), show: (name, t) => html`<a href="#table/${t.relid}">${name}</a>` }, text('Subscription', 'subname'), state];

export function Replication({ database }) {
  const polled = usePolled((signal) => select(sql, signal), 5, []);
  return html`
    <h1>Replication</h1>
    <${Loaded} state=${polled}>${(rows) => html`
      <${Card} title="Replication slots"><${Table} columns=${slots} rows=${rows[0]} empty="Nobody follows this cluster." /><//>
      <${Card} title="Subscriptions"><${Table} columns=${subscriptions} rows=${rows[1]} empty="This cluster follows no other server." /><//>
      ${rows[2].length > 0 && html`<${Card} title="Subscribed tables of ${database}"><${Table} columns=${tables} rows=${rows[2]} search="Find a table" /><//>`}`}
    <//>`;
}
