// The statements of pg_stat_statements, by their time.
import { html, useEffect, useRef, useState } from './view.js';
import { ask, select, usePolled } from './api.js';
import { Card, Failure, Loaded, Plan, Table, duration, number, text } from './parts.js';

async function load(signal) {
  const [[extension]] = await select(`
    SELECT quote_ident(n.nspname) AS schema FROM pg_extension e JOIN pg_namespace n ON n.oid = e.extnamespace WHERE e.extname = 'pg_stat_statements'`, signal);
  if (!extension) return null;
  const [rows] = await select(`
    SELECT query, pg_get_userbyid(userid) AS role, calls, rows, total_exec_time, mean_exec_time, max_exec_time
    FROM ${extension.schema}.pg_stat_statements WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
    ORDER BY total_exec_time DESC LIMIT 1000`, signal);
  return rows;
}

export function Statements({ database }) {
  const state = usePolled(load, 10, []);
  const [chosen, setChosen] = useState(null);
  const [error, setError] = useState(null);
  const install = () => select('CREATE EXTENSION IF NOT EXISTS pg_stat_statements SCHEMA public').then(state.reload, setError);
  const columns = [
    text('Statement', 'query', 'wide code'), text('Role', 'role'), number('Total', 'total_exec_time', duration), number('Calls', 'calls'),
    number('Mean', 'mean_exec_time', duration), number('Longest', 'max_exec_time', duration), number('Rows', 'rows'),
    { title: '', show: (_, s) => /^\W*(select|insert|update|delete|merge|with|values|table)\b/i.test(s.query) && html`<button onClick=${() => setChosen(s.query)}>Plan</button>` },
  ];
  return html`
    <h1>Statements</h1>
    <${Failure} error=${error} />
    ${chosen && html`<${Explained} key=${chosen} database=${database} sql=${chosen} close=${() => setChosen(null)} />`}
    <${Loaded} state=${state}>${(rows) => html`
      <${Card} title="By their total time in ${database}">
        ${rows ? html`<${Table} columns=${columns} rows=${rows} search="Find a statement" empty="No statement has been counted yet." />` : html`
          <p>Statements are counted in databases that have the extension pg_stat_statements. This one does not.</p>
          <div><button class="primary" onClick=${install}>Create the extension</button></div>`}
      <//>`}
    <//>`;
}

function Explained({ database, sql, close }) {
  const state = usePolled((signal) => ask('plan', { database, sql }, signal), 60, []);
  const closer = useRef();
  useEffect(() => closer.current.focus(), []);
  return html`
    <${Card} title="Plan" tools=${html`<button ref=${closer} onClick=${close}>Close</button>`}>
      <pre>${sql}</pre>
      <${Loaded} state=${state}>${(plans) => html`<${Plan} plans=${plans} />`}<//>
      <p class="faint">This is the plan for your role, with NULL for each parameter. The statement is not run.</p>
    <//>`;
}
