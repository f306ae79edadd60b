// What the pages are made of. Preact sets all values as text, and nothing here makes markup of them.
import { html, useState } from './view.js';

export const count = (n) => n?.toLocaleString('en', { maximumFractionDigits: Math.abs(n) < 10 ? 2 : 0 }) ?? '';

export function bytes(n) {
  if (n == null) return '';
  const unit = Math.min(Math.floor(Math.log2(Math.max(n, 1)) / 10), 4);
  return (n / 1024 ** unit).toLocaleString('en', { maximumFractionDigits: 1 }) + ' ' + ['B', 'kB', 'MB', 'GB', 'TB'][unit];
}

const units = [[864e5, 'd', 'day'], [36e5, 'h', 'hour'], [6e4, 'min', 'minute'], [1e3, 's', 'second']];

export function duration(ms) {
  if (ms == null) return '';
  if (ms < 6e4) return (ms < 1e3 ? ms : ms / 1e3).toLocaleString('en', { maximumSignificantDigits: 3 }) + (ms < 1e3 ? ' ms' : ' s');
  const at = units.findIndex(([size]) => ms >= size);
  const [[size, unit], [smaller, next]] = [units[at], units[at + 1]];
  const rest = Math.floor((ms % size) / smaller);
  return `${Math.floor(ms / size)} ${unit}` + (rest > 0 ? ` ${rest} ${next}` : '');
}

/** Says how long ago a time was, as in "3 minutes ago". */
export function ago(time) {
  if (!time) return 'never';
  const ms = Date.now() - new Date(time);
  const [size, , unit] = units.find(([size]) => ms >= size) ?? [];
  return ms < 5e3 ? 'just now' : new Intl.RelativeTimeFormat('en').format(-Math.floor(ms / size), unit);
}

export const moment = (time) => (time ? new Date(time).toISOString().slice(0, 19).replace('T', ' ') + ' UTC' : 'never');

export const When = ({ time }) => html`<span title=${moment(time)}>${ago(time)}</span>`;

/** Shows names and their values. It leaves out those that have none. */
export const Facts = ({ of }) => html`
  <dl>${Object.entries(of).filter(([, value]) => value).map(([name, value]) => html`<div><dt class="faint">${name}</dt><dd>${value}</dd></div>`)}</dl>`;

export const Card = ({ title, tools, children }) => html`
  <section class="card" aria-label=${title}>
    ${title && html`<div class="bar"><h2>${title}</h2>${tools}</div>`}
    ${children}
  </section>`;

export const Tile = ({ label, level, children }) => html`
  <div class="card"><span class="faint">${label}</span><strong class=${level}>${children}</strong></div>`;

export const Pill = ({ level = 'faint', children }) => html`<span class="pill ${level}">${children}</span>`;

export const Note = ({ level, text, more = [] }) => html`
  <div class="note ${level}" role=${level === 'failure' ? 'alert' : 'status'}>
    <p>${text}</p>
    ${more.filter(Boolean).map((line) => html`<p class="faint">${line}</p>`)}
  </div>`;

export const Failure = ({ error }) => error && html`
  <${Note} level="failure" text=${error.message + (error.code ? ` (${error.code})` : '')} more=${[error.detail, error.hint]} />`;

/** Shows what usePolled has. The child is a function of the data. */
export const Loaded = ({ state: { data, error }, children }) => html`
  <${Failure} error=${error} />
  ${data !== undefined ? children(data) : !error && html`<p class="empty" role="status">Loading…</p>`}`;

const pageRows = 50;

/**
 * Shows rows, a page at a time. A column is {title, of, show, kind}: `of` gives the value that it is sorted and searched by,
 * `show` what is seen of that, and `kind` the class of its cells.
 */
export function Table({ columns, rows, empty, search }) {
  const [order, setOrder] = useState(null);
  const [wanted, setWanted] = useState('');
  const [page, setPage] = useState(0);
  if (rows.length === 0) return html`<p class="empty">${empty}</p>`;

  const found = rows.filter((row) => !wanted || columns.some((c) => String(c.of?.(row) ?? '').toLowerCase().includes(wanted.toLowerCase())));
  if (order) {
    const of = (row) => columns[order.by].of(row) ?? '';
    found.sort((a, b) => order.sign * (of(a) > of(b) ? 1 : of(a) < of(b) ? -1 : 0));
  }
  const pages = Math.max(Math.ceil(found.length / pageRows), 1);
  const first = Math.min(page, pages - 1) * pageRows;
  const sortBy = (by) => setOrder({ by, sign: order?.by === by ? -order.sign : columns[by].kind?.includes('number') ? -1 : 1 });
  const head = (c, i) => html`
    <th scope="col" class=${c.kind} aria-sort=${order?.by === i ? (order.sign > 0 ? 'ascending' : 'descending') : null}>
      ${c.of ? html`<button onClick=${() => sortBy(i)}>${c.title}${order?.by === i && (order.sign > 0 ? ' ▲' : ' ▼')}</button>` : c.title}
    </th>`;
  const cell = (row) => (c) => html`<td class=${c.kind}><div>${c.show ? c.show(c.of?.(row), row) : c.of(row)}</div></td>`;
  return html`
    ${search && html`<div class="bar"><input type="search" aria-label=${search} placeholder=${search} value=${wanted} onInput=${(e) => { setWanted(e.target.value); setPage(0); }} /></div>`}
    <div class="scroll" tabindex="0">
      <table>
        <thead><tr>${columns.map(head)}</tr></thead>
        <tbody>${found.slice(first, first + pageRows).map((row) => html`<tr key=${row.key}>${columns.map(cell(row))}</tr>`)}</tbody>
      </table>
    </div>
    ${found.length === 0 && html`<p class="empty">Nothing matches.</p>`}
    ${pages > 1 && html`
      <div class="bar">
        <button disabled=${first === 0} onClick=${() => setPage(first / pageRows - 1)}>Previous</button>
        <button disabled=${first + pageRows >= found.length} onClick=${() => setPage(first / pageRows + 1)}>Next</button>
        <span class="faint">${count(first + 1)} to ${count(Math.min(first + pageRows, found.length))} of ${count(found.length)}</span>
      </div>`}`;
}

/** Columns of a Table that show a field of its rows. */
export const text = (title, field, kind) => ({ title, of: (row) => row[field], kind });
export const number = (title, field, show = count) => ({ title, of: (row) => row[field], show, kind: 'number' });

const shownApart = ['Node Type', 'Plans', 'Relation Name', 'Index Name', 'Alias', 'Plan Rows', 'Plan Width', 'Startup Cost', 'Total Cost', 'Parent Relationship'];

const Step = ({ step }) => html`
  <li>
    <div class="step">
      <span>
        <strong>${step['Node Type']}</strong>${step['Index Name'] && ' using ' + step['Index Name']}${step['Relation Name'] && ' on ' + step['Relation Name']}
        ${step['Plan Rows'] != null && html`<span class="faint"> · rows: ${count(step['Plan Rows'])}</span>`}
      </span>
      ${Object.entries(step).filter(([key, value]) => value && !shownApart.includes(key)).map(([key, value]) => html`<code class="faint">${key}: ${String(value)}</code>`)}
    </div>
    ${step.Plans && html`<ul>${step.Plans.map((below) => html`<${Step} step=${below} />`)}</ul>`}
  </li>`;

/** Draws what EXPLAIN (FORMAT JSON) gives. */
export const Plan = ({ plans }) => html`<ul class="plan">${plans.map((p) => html`<${Step} step=${p.Plan} />`)}</ul>`;
