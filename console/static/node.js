// One node: what it says of itself, its graphs, and what has happened to it.
import { html } from './view.js';
import { Charts, Events, WithCluster, roleOf } from './cluster.js';
import { Card, Facts, Note, When, bytes, count } from './parts.js';

export const Node = ({ subject: id }) => html`
  <${WithCluster} title=${(cluster) => 'Node ' + (cluster?.nodes.find((n) => n.id === id)?.name ?? '')}>${(cluster, seconds) => {
    const n = cluster.nodes.find((node) => node.id === id);
    if (!n) return html`<${Note} level="warning" text="The cluster has no such node any more." />`;
    const report = cluster.reports[id];
    return html`
      ${n.error && html`<${Note} level="failure" text="${n.name} does not answer. This is what it has said last." more=${[n.error]} />`}
      ${!n.error && (n.warnings ?? []).map((warning) => html`<${Note} level="warning" text=${warning} />`)}
      <${Card} title="Facts"><${Facts} of=${{
        Role: roleOf(n), Started: n.started && html`<${When} time=${n.started} />`, Release: n.version, 'SQL address': n.sql_addr, 'Peer address': n.peer_addr,
        'HTTP address': n.http_addr, Connections: count(report?.connections), 'Free disk': report && `${bytes(report.disk_free)} of ${bytes(report.disk_total)}`,
        'Applied entries': count(n.applied_index), Id: n.id, Note: n.note,
      }} /><//>
      <${Charts} lines=${cluster.lines.filter((line) => line.id === id)} seconds=${seconds} />
      <${Events} events=${cluster.events.filter((e) => e.text.startsWith(n.name + ' '))} />`;
  }}<//>`;
