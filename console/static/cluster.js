// The first page. It needs no leader.
import { html, useState } from './view.js';
import { ask, login, usePolled } from './api.js';
import { Chart } from './chart.js';
import { Login } from './login.js';
import { Card, Loaded, Note, Pill, Table, Tile, bytes, count, text } from './parts.js';

const ranges = { '10 minutes': 600, '1 hour': 3600, '6 hours': 21600, '1 day': 86400 };
const graphs = {
  statements: 'Statements per second', latency_ms: 'Latency of 99 % of the statements, in ms',
  errors: 'Errors per second', conflicts: 'Serialization failures and deadlocks per second',
};

export function Cluster() {
  const [seconds, setSeconds] = useState(600);
  const state = usePolled((signal) => ask('cluster', { seconds }, signal), 2, [seconds, login()?.token]);
  if (state.error?.status === 401) return html`<${Login} />`;
  return html`
    <div class="bar">
      <h1>Cluster</h1>
      <label>Graphs of the last
        <select value=${seconds} onChange=${(e) => setSeconds(Number(e.target.value))}>
          ${Object.entries(ranges).map(([name, value]) => html`<option value=${value}>${name}</option>`)}
        </select>
      </label>
    </div>
    <${Loaded} state=${state}>${(cluster) => html`<${Overview} cluster=${cluster} seconds=${seconds} />`}<//>`;
}

function Overview({ cluster, seconds }) {
  const nodes = cluster.nodes.map((n) => ({ ...n, key: n.id, name: n.name || n.id, report: cluster.reports[n.id] }));
  const leader = !cluster.findings.some((f) => f.topic === 'leader' && f.level === 'failure') && nodes.find((n) => n.id === cluster.leader);
  const answering = nodes.filter((n) => !n.error).length;
  const lines = nodes.map((n) => ({ name: n.name, points: n.report?.points ?? [] }));
  const sum = (values) => values.reduce((a, b) => a + b, 0);
  return html`
    <div class="tiles">
      <${Tile} label="Leader" level=${!leader && 'failure'}>${leader ? leader.name : 'none'}<//>
      <${Tile} label="Nodes that answer" level=${answering < nodes.length && 'warning'}>${answering} of ${nodes.length}<//>
      <${Tile} label="Connections">${count(sum(nodes.map((n) => n.report?.connections ?? 0)))}<//>
      <${Tile} label="Statements per second">${count(sum(lines.map((line) => line.points.at(-1)?.statements ?? 0)))}<//>
    </div>
    ${cluster.findings.filter((f) => f.level !== 'ok').map((f) => html`<${Note} level=${f.level} text=${f.text} more=${[f.remedy]} />`)}
    <${Card} title="Nodes"><${Table} columns=${columns} rows=${nodes} /><//>
    <div class="charts">
      ${Object.entries(graphs).map(([field, title]) => html`<${Chart} title=${title} lines=${lines} field=${field} seconds=${seconds} />`)}
    </div>`;
}

const levels = { leader: 'ok', unreachable: 'failure', candidate: 'warning' };
const disk = (_, { report: r }) => r && html`
  <meter aria-label="used" max=${r.disk_total} high=${0.9 * r.disk_total} optimum="0" value=${r.disk_total - r.disk_free} />${bytes(r.disk_free)} free`;

const columns = [
  text('Name', 'name'),
  { ...text('Role', 'role'), show: (role, n) => html`<${Pill} level=${levels[role]}>${role}<//> ${!n.voter && 'no vote'} ${n.state}` },
  text('SQL address', 'sql_addr'),
  { title: 'Applied', of: (n) => n.applied_index, show: count, kind: 'number' },
  { title: 'Lag', of: (n) => (n.error ? null : n.lag), show: count, kind: 'number' },
  { title: 'Connections', of: (n) => n.report?.connections, show: count, kind: 'number' },
  { title: 'Disk', of: (n) => n.report?.disk_free, show: disk },
  { ...text('Release', 'version'), show: (version, n) => version && `${version}, format ${n.knows}` },
];
