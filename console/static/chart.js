// A graph over time, with a line for each node.
import { html, useEffect, useRef } from './view.js';
import { Card, count } from './parts.js';

const colors = ['#2f7de1', '#e07b1a', '#1fa37a', '#b558d6', '#d6455d', '#8a8f2a', '#28a3c2'];
const ink = '#7f8a99'; // which can be read on light and on dark
const height = 150;
const steps = [1, 2, 5, 10, 15, 30, 60, 120, 240, 360, 720].map((minutes) => 60 * minutes); // between the labels of the time

/** The time that a graph shows: from the first point on if that is within the range, but two minutes at least. */
function span(first, seconds) {
  const now = Date.now() / 1000;
  return [Math.max(now - seconds, Math.min(first, now - 120)), now];
}

/** lines are [{name, points}]. field is that of the points which is drawn. */
export function Chart({ title, lines, field, seconds }) {
  const box = useRef();
  const plot = useRef();
  const times = [...new Set(lines.flatMap((line) => line.points.map((p) => p.at)))].sort((a, b) => a - b);
  const data = [times, ...lines.map((line) => {
    const values = new Map(line.points.map((p) => [p.at, p[field]]));
    return times.map((at) => values.get(at) ?? null);
  })];
  useEffect(() => {
    if (times.length === 0) return undefined;
    const axis = { stroke: ink, grid: { stroke: ink + '30', width: 1 }, ticks: { show: false } };
    const clock = (at, length) => new Date(1000 * at).toTimeString().slice(0, length);
    plot.current = new uPlot({
      width: box.current.clientWidth, height, cursor: { drag: { x: false } },
      scales: { x: { range: (_, first) => span(first, seconds) }, y: { range: (_, least, most) => [0, 1.1 * most || 1] } },
      axes: [{ ...axis, size: 24, space: 70, incrs: steps, values: (_, ticks) => ticks.map((at) => clock(at, 5)) }, { ...axis, size: 56, values: (_, ticks) => ticks.map(count) }],
      series: [{ label: 'time', value: (_, at) => (at ? clock(at, 8) : '–') }, ...lines.map((line, i) => ({
        label: line.name, stroke: colors[i % colors.length], width: 1.5, points: { size: 3, show: times.length < 12 }, value: (_, v) => (v == null ? '–' : count(v)),
      }))],
    }, data, box.current);
    const sizes = new ResizeObserver(() => box.current && plot.current.setSize({ width: box.current.clientWidth, height }));
    sizes.observe(box.current);
    return () => { sizes.disconnect(); plot.current.destroy(); plot.current = null; };
  }, [JSON.stringify(lines.map((line) => line.name)), seconds, times.length === 0]);
  useEffect(() => { plot.current?.setData(data); }, [lines]);
  return html`
    <${Card} title=${title}>
      ${times.length === 0 && html`<p class="empty">The first figures come ten seconds after a node's start.</p>`}
      <div ref=${box} />
    <//>`;
}
