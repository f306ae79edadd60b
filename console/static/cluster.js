// The first page. It needs no leader.
import { html, useState } from './view.js';
import { ask, login, usePolled } from './api.js';
import { Chart } from './chart.js';
import { Login } from './login.js';
import { Card, Loaded, Note, Pill, Table, Tile, When, bytes, count, text } from './parts.js';

const ranges = { '10 minutes': 600, '1 hour': 3600, '6 hours': 21600, '1 day': 86400 };
const graphs = {
  statements: 'Statements per second', latency_ms: 'Latency of 99 % of the statements, in ms',
  errors: 'Errors per second', conflicts: 'Conflicts and deadlocks per second',
  cpu: 'CPU, in % of one core', memory_mb: 'Memory, in MB', disk: 'Disk, in % used', sync_ms: 'Time to sync the log, in ms', lag: 'Lag, in log entries',
};

/** The frame of a page that shows the cluster. The child is a function of the cluster, and of the seconds that graphs cover. */
export function WithCluster({ title, children }) {
  const [seconds, setSeconds] = useState(600);
  const state = usePolled((signal) => ask('cluster', { seconds }, signal), 2, [seconds, login()?.token]);
  if (state.error?.status === 401) return html`<${Login} />`;
  return html`
    <div class="bar">
      <h1>${title(state.data)}</h1>
      <label>Graphs of the last
        <select value=${seconds} onChange=${(e) => setSeconds(Number(e.target.value))}>
          ${Object.entries(ranges).map(([name, value]) => html`<option value=${value}>${name}</option>`)}
        </select>
      </label>
    </div>
    <${Loaded} state=${state}>${(cluster) => children(cluster, seconds)}<//>`;
}

export const Cluster = () => html`
  <${WithCluster} title=${() => 'Cluster'}>${(cluster, seconds) => html`<${Overview} cluster=${cluster} seconds=${seconds} />`}<//>`;

export const Charts = ({ lines, seconds }) => html`
  <div class="charts">
    ${Object.entries(graphs).map(([field, title]) => html`<${Chart} title=${title} lines=${lines} field=${field} seconds=${seconds} />`)}
  </div>`;

const happenings = [
  { title: 'When', of: (e) => e.at, show: (at) => html`<${When} time=${at} />` },
  { ...text('What', 'text', 'wide'), show: (said, e) => html`<span class=${e.level !== 'ok' && e.level}>${said}</span>` },
];

export const Events = ({ events }) => html`
  <${Card} title="Events"><${Table} columns=${happenings} rows=${events.toReversed()} empty="Nothing has happened yet." /><//>`;

function Overview({ cluster, seconds }) {
  const nodes = cluster.nodes.map((n) => ({ ...n, key: n.id, name: n.name || n.id, report: cluster.reports[n.id] }));
  const leader = !cluster.findings.some((f) => f.topic === 'leader' && f.level === 'failure') && nodes.find((n) => n.id === cluster.leader);
  const answering = nodes.filter((n) => !n.error).length;
  const running = cluster.lines.filter((line) => cluster.reports[line.id]);
  const sum = (values) => values.reduce((a, b) => a + b, 0);
  return html`
    <div class="tiles">
      <${Tile} label="Leader" level=${!leader && 'failure'}>${leader ? leader.name : 'none'}<//>
      <${Tile} label="Nodes that answer" level=${answering < nodes.length && 'warning'}>${answering} of ${nodes.length}<//>
      <${Tile} label="Connections">${count(sum(nodes.map((n) => n.report?.connections ?? 0)))}<//>
      <${Tile} label="Statements per second">${count(sum(running.map((line) => line.points.at(-1)?.statements ?? 0)))}<//>
    </div>
    ${cluster.findings.filter((f) => f.level !== 'ok').map((f) => html`<${Note} level=${f.level} text=${f.text} more=${[f.remedy]} />`)}
    <${Card} title="Nodes"><${Table} columns=${columns} rows=${nodes} /><//>
    <${Charts} lines=${cluster.lines} seconds=${seconds} />
    <${Events} events=${cluster.events} />`;
}

const levels = { leader: 'ok', unreachable: 'failure', candidate: 'warning' };
export const roleOf = (n) => html`<${Pill} level=${levels[n.role]}>${n.role}<//> ${!n.voter && 'no vote'} ${n.state}`;
const disk = (_, { report: r }) => r && html`
  <meter aria-label="used" max=${r.disk_total} high=${0.9 * r.disk_total} optimum="0" value=${r.disk_total - r.disk_free} />${bytes(r.disk_free)} free`;

const columns = [
  { ...text('Name', 'name'), show: (name, n) => html`<a href="#node/${encodeURIComponent(n.id)}">${name}</a>` },
  { ...text('Role', 'role'), show: (_, n) => roleOf(n) },
  text('SQL address', 'sql_addr'),
  { title: 'Applied', of: (n) => n.applied_index, show: count, kind: 'number' },
  { title: 'Lag', of: (n) => (n.error ? null : n.lag), show: count, kind: 'number' },
  { title: 'Connections', of: (n) => n.report?.connections, show: count, kind: 'number' },
  { title: 'Disk', of: (n) => n.report?.disk_free, show: disk },
  { ...text('Release', 'version'), show: (version, n) => version && `${version}, format ${n.knows}` },
];
