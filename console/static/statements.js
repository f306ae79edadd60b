// The statements of pg_stat_statements, by their time.
import { html, useState } from './view.js';
import { ask, select, usePolled } from './api.js';
import { Card, Failure, Loaded, Note, Plan, Table, duration, number, text } from './parts.js';

async function load(signal) {
  const [[extension]] = await select(`
    SELECT quote_ident(n.nspname) AS schema FROM pg_extension e JOIN pg_namespace n ON n.oid = e.extnamespace WHERE e.extname = 'pg_stat_statements'`, signal);
  if (!extension) return null;
  const [rows] = await select(`
    SELECT queryid::text AS id, query, pg_get_userbyid(userid) AS role, calls, rows, total_exec_time, mean_exec_time, min_exec_time, max_exec_time, rows::float8 / nullif(calls, 0) AS each
    FROM ${extension.schema}.pg_stat_statements WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
    ORDER BY total_exec_time DESC LIMIT 1000`, signal);
  return rows;
}

const figures = [
  text('Role', 'role'), number('Total', 'total_exec_time', duration), number('Calls', 'calls'),
  number('Mean', 'mean_exec_time', duration), number('Longest', 'max_exec_time', duration), number('Rows', 'rows'),
];
const further = [number('Shortest', 'min_exec_time', duration), number('Rows a call', 'each')];
const columns = [
  text('Statement', 'query', 'wide code'), ...figures, { title: '', show: (_, s) => s.id && html`<a href="#statement/${s.id}">Details</a>` },
];

export function Statements({ database }) {
  const state = usePolled(load, 10, []);
  const [error, setError] = useState(null);
  const install = () => select('CREATE EXTENSION IF NOT EXISTS pg_stat_statements SCHEMA public').then(state.reload, setError);
  return html`
    <h1>Statements</h1>
    <${Failure} error=${error} />
    <${Loaded} state=${state}>${(rows) => html`
      <${Card} title="By their total time in ${database}">
        ${rows ? html`<${Table} columns=${columns} rows=${rows} search="Find a statement" empty="No statement has been counted yet." />` : html`
          <p>Statements are counted in databases that have the extension pg_stat_statements. This one does not.</p>
          <div><button class="primary" onClick=${install}>Create the extension</button></div>`}
      <//>`}
    <//>`;
}

/** One statement, by its id. Each role that has run it has a row. */
export function Statement({ database, subject }) {
  const state = usePolled(async (signal) => (await load(signal))?.filter((s) => s.id === subject) ?? [], 10, []);
  return html`
    <h1>Statement</h1>
    <${Loaded} state=${state}>${(rows) => (rows.length === 0 ? html`<${Note} level="warning" text="This database has not counted such a statement." />` : html`
      <${Card} title="Text and times"><pre>${rows[0].query}</pre><${Table} columns=${[...figures, ...further]} rows=${rows} /><//>
      ${/^\W*(select|insert|update|delete|merge|with|values|table)\b/i.test(rows[0].query) && html`<${Explained} database=${database} sql=${rows[0].query} />`}`)}
    <//>`;
}

function Explained({ database, sql }) {
  const state = usePolled((signal) => ask('plan', { database, sql }, signal), 60, []);
  return html`
    <${Card} title="Plan">
      <${Loaded} state=${state}>${(plans) => html`<${Plan} plans=${plans} />`}<//>
      <p class="faint">This is the plan for your role, with NULL for each parameter. The statement is not run.</p>
    <//>`;
}
