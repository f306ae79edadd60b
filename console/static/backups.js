// What the continuous archive can restore.
import { html } from './view.js';
import { ask, login, usePolled } from './api.js';
import { Login } from './login.js';
import { Card, Facts, Loaded, Note, Table, Tile, When, ago, bytes, duration, moment } from './parts.js';

const windows = [
  { title: 'From', of: (w) => w.from.time, show: moment }, { title: 'To', of: (w) => w.to.time, show: moment },
  { title: 'Length', of: (w) => new Date(w.to.time) - new Date(w.from.time), show: duration, kind: 'number' },
];
const points = [{ title: 'Name', of: (p) => p.name }, { title: 'Time', of: (p) => p.time, show: moment }];
const kept = [{ title: 'Time', of: (k) => k.time, show: moment }, { title: 'Kind', of: (k) => (k.manual ? 'manual' : 'monthly or yearly') }];

export function Backups() {
  const status = usePolled((signal) => ask('cluster', {}, signal), 5, [login()?.token]).data?.archive;
  const problems = status?.problems ?? [];
  const state = usePolled((signal) => ask('archive', {}, signal), 300, [login()?.token, problems.map((p) => p.text).join()]); // each time it lists the store
  if (state.error?.status === 401) return html`<${Login} />`;
  return html`
    <div class="bar"><h1>Backups</h1><button onClick=${state.reload}>Refresh</button></div>
    ${problems.map((p) => html`<${Note} level=${p.failure ? 'failure' : 'warning'} text=${p.text} more=${[p.remedy]} />`)}
    <${Loaded} state=${state.error ? { error: state.error } : state}>${(archive) => (archive ? html`<${Archive} archive=${archive} status=${status} />` : html`
      <${Note} level="warning" text="This cluster has no continuous archive, so no past moment can be restored."
        more=${["To begin one: ALTER SYSTEM SET polyreme.archive = 's3://BUCKET/PATH'"]} />`)}
    <//>`;
}

function Archive({ archive: a, status: s }) {
  return html`
    <div class="tiles">
      <${Tile} label="Oldest moment">${ago(a.windows?.[0]?.from.time)}<//>
      <${Tile} label="Newest write">${ago(a.windows?.at(-1)?.to.time)}<//>
      <${Tile} label="Verified" level=${a.proof?.failure && 'failure'}>${a.proof?.failure ? 'failed' : ago(a.proof?.time)}<//>
      <${Tile} label=${a.encrypted ? 'In the store, encrypted' : 'In the store'}>${bytes(a.page_bytes + a.log_bytes)}<//>
    </div>
    <${Card} title="The archive"><${Facts} of=${{
      Place: s?.location, State: s && (s.problems?.some((p) => p.failure) ? 'failing' : 'sound'), Retention: duration(1000 * a.retention_seconds), 'Written by': s?.node,
      'Newest base backup': html`<${When} time=${s?.state?.time} />`, Copy: s?.copy?.location, 'Newest write in the copy': s?.copy && html`<${When} time=${s.copy.newest?.time} />`,
    }} /><//>
    <${Card} title="Any moment of these can be restored">
      <${Table} columns=${windows} rows=${a.windows ?? []} empty="The archive has no base backup yet." />
      <p class="faint">To bring a database back beside the others: <code>polyreme restore --database NAME --as NEW --at TIME</code></p>
    <//>
    <${Card} title="Kept backups"><${Table} columns=${kept} rows=${a.kept ?? []} empty="No backup outlasts the retention." /><//>
    <${Card} title="Restore points"><${Table} columns=${points} rows=${a.points ?? []} empty="pg_create_restore_point() has named none." /><//>`;
}
