// The sessions of all nodes, who waits for whom, and the jobs that tell how far they are.
import { html, useState } from './view.js';
import { ask, select, usePolled } from './api.js';
import { Card, Failure, Loaded, Pill, Table, bytes, count, duration, number, text } from './parts.js';

const sql = `
  SELECT pid AS key, pid, usename, datname, application_name, state, query, wait_event_type || ': ' || wait_event AS wait,
    1000 * extract(epoch FROM clock_timestamp() - state_change) AS since,
    1000 * extract(epoch FROM clock_timestamp() - backend_start) AS age, 1000 * extract(epoch FROM clock_timestamp() - xact_start) AS open,
    CASE WHEN client_port = -1 THEN 'socket' ELSE host(client_addr) END AS client,
    CASE WHEN wait_event_type = 'Lock' THEN array_to_string(pg_blocking_pids(pid), ' ') END AS blockers, nullif(held_bytes, 0) AS held
  FROM pg_stat_activity LEFT JOIN polyreme_memory() USING (pid) WHERE pid <> pg_backend_pid() ORDER BY state = 'idle', state_change;

  SELECT pid, datname, command, phase, relid::regclass::text AS relation, tuples_done AS done, tuples_total AS total, NULL::int8 AS bytes
  FROM pg_stat_progress_create_index
  UNION ALL SELECT pid, datname, command, NULL, nullif(relid, 0)::regclass::text, tuples_processed, NULL, bytes_processed FROM pg_stat_progress_copy
  UNION ALL SELECT pid, datname, command, phase, nullif(relid, 0)::regclass::text, NULL, NULL, NULL FROM pg_stat_progress_cluster
  UNION ALL SELECT pid, datname, 'ANALYZE', phase, nullif(relid, 0)::regclass::text, NULL, NULL, NULL FROM pg_stat_progress_analyze`;

const levels = { active: 'ok', 'idle in transaction': 'warning', 'idle in transaction (aborted)': 'failure' };
const progress = (_, j) => html`
  ${j.total > 0 && html`<meter max=${j.total} value=${j.done} />`}${j.done != null && count(j.done) + ' rows'}${j.bytes > 0 && ', ' + bytes(j.bytes)}`;

export function Sessions() {
  const state = usePolled((signal) => select(sql, signal), 2, []);
  const cluster = usePolled((signal) => ask('cluster', {}, signal), 2, []).data; // A role that may not monitor learns no nodes.
  const nodeOf = (s) => cluster?.nodes.find((n) => cluster.reports[n.id]?.pids?.includes(s.pid))?.name;
  const [error, setError] = useState(null);
  const signal = (call, pid) => select(`SELECT ${call}(${Number(pid)})`).then(() => { setError(null); state.reload(); }, setError);
  const end = (pid) => confirm(`End session ${pid}? Its transaction is rolled back.`) && signal('pg_terminate_backend', pid);
  const actions = {
    title: '', show: (_, s) => html`
      <button disabled=${s.state && s.state !== 'active'} aria-label="Cancel the statement of ${s.pid}" onClick=${() => signal('pg_cancel_backend', s.pid)}>Cancel</button>
      <button aria-label="End session ${s.pid}" onClick=${() => end(s.pid)}>End</button>`,
  };
  const sessions = [
    text('PID', 'pid'), text('Role', 'usename'), text('Database', 'datname'), text('Application', 'application_name'),
    { title: 'Node', of: nodeOf }, text('Client', 'client'), number('Age', 'age', duration),
    { ...text('State', 'state'), show: (is, s) => is && html`<${Pill} level=${s.blockers ? 'failure' : levels[is]}>${is === 'active' ? s.wait ?? is : is}<//>` },
    number('For', 'since', duration), number('Memory', 'held', bytes), text('Statement', 'query', 'wide code'), actions,
  ];
  const jobs = [
    text('PID', 'pid'), text('Database', 'datname'), text('Command', 'command'), text('Table', 'relation'), text('Phase', 'phase'),
    { title: 'Progress', show: progress }, actions,
  ];
  return html`
    <h1>Sessions</h1>
    <${Failure} error=${error} />
    <${Loaded} state=${state}>${([all, running]) => html`
      <${Card} title="Who waits for whom"><${Waits} sessions=${all} nodeOf=${nodeOf} end=${end} /><//>
      <${Card} title="Running jobs"><${Table} columns=${jobs} rows=${running} empty="No index build, COPY, ANALYZE or VACUUM FULL runs." /><//>
      <${Card} title="All sessions"><${Table} columns=${sessions} rows=${all} search="Find a session" empty="Nobody else is connected." /><//>`}
    <//>`;
}

/** Draws each session that holds others up, and below it those that wait for it. Each one is shown once. */
function Waits({ sessions, nodeOf, end }) {
  const blockers = (s) => (s.blockers ? s.blockers.split(' ').map(Number) : []);
  const waiting = sessions.filter((s) => s.blockers);
  if (waiting.length === 0) return html`<p class="empty">Nobody waits for a lock.</p>`;
  const shown = new Set();
  const tree = (s) => {
    if (shown.has(s.pid)) return null;
    shown.add(s.pid);
    const below = waiting.filter((w) => blockers(w).includes(s.pid)).map(tree).filter(Boolean);
    return html`
      <li>
        <div class="step">
          <span>
            <strong>${s.pid}</strong> ${s.usename}${' '}
            <span class="faint">${[nodeOf(s), s.client, `${s.blockers ? 'waits' : s.state} for ${duration(s.since)}`, s.open && `transaction of ${duration(s.open)}`].filter(Boolean).map((part) => '· ' + part).join(' ')}</span>
            ${below.length > 0 && html`<button aria-label="End the blocker ${s.pid}" onClick=${() => end(s.pid)}>End</button>`}
          </span>
          <code>${s.query}</code>
        </div>
        ${below.length > 0 && html`<ul>${below}</ul>`}
      </li>`;
  };
  const holders = sessions.filter((s) => !s.blockers && waiting.some((w) => blockers(w).includes(s.pid)));
  return html`<ul class="plan">${[...holders, ...waiting].map(tree)}</ul>`;
}
