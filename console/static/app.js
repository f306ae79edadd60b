// The frame: the pages, and who is logged in to which database.
import { html, render, useEffect, useState } from './view.js';
import { ask, login, select, setLogin, usePolled, useTransaction, watchLogin } from './api.js';
import { Backups } from './backups.js';
import { Cluster } from './cluster.js';
import { Databases } from './databases.js';
import { Jobs } from './jobs.js';
import { Login } from './login.js';
import { Node } from './node.js';
import { Pill } from './parts.js';
import { Query } from './query.js';
import { Replication } from './replication.js';
import { Sessions } from './sessions.js';
import { Statement, Statements } from './statements.js';
import { OneTable } from './table.js';

const pages = { Cluster, Databases, Sessions, Statements, Jobs, Replication, Backups, Query };
const withoutSQL = ['Cluster', 'Backups'];
// The pages of one thing, as #table/16384, each with the page that it belongs to.
const details = new Map([['#node', ['Cluster', Node]], ['#table', ['Databases', OneTable]], ['#statement', ['Statements', Statement]]]);

function placeOf(hash) {
  const [kind, subject] = hash.split('/');
  const [page, Detail] = details.get(kind) ?? [Object.keys(pages).find((name) => '#' + name.toLowerCase() === kind) ?? 'Cluster'];
  return { page, subject, View: Detail ?? pages[page] };
}

function App() {
  const [{ page, subject, View }, setPlace] = useState(placeOf(location.hash));
  const [who, setWho] = useState(login());
  const [transaction, setTransaction] = useTransaction(who?.token);
  useEffect(() => {
    watchLogin(setWho);
    addEventListener('hashchange', () => setPlace(placeOf(location.hash)));
  }, []);
  useEffect(() => { document.title = page + ' · Polyreme'; }, [page]);
  const Page = who || withoutSQL.includes(page) ? View : Login;
  return html`
    <header>
      <span class="brand"><img src="console/static/icon.svg" alt="" width="24" height="24" />Polyreme</span>
      <nav aria-label="Pages">
        ${Object.keys(pages).map((name) => html`<a href="#${name.toLowerCase()}" aria-current=${name === page ? 'page' : null}>${name}</a>`)}
      </nav>
      ${who && html`<${Account} who=${who} transaction=${transaction} />`}
    </header>
    <main><${Page} key=${page + subject + who?.database} subject=${subject} database=${who?.database} setTransaction=${setTransaction} /></main>`;
}

function Account({ who, transaction }) {
  const { data } = usePolled((signal) => select(`
    SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT') ORDER BY 1`, signal), 60, []);
  const names = [...new Set([...(data?.[0] ?? []).map((d) => d.datname), who.database])];
  const open = transaction !== 'I';
  const logOut = async () => {
    if (open && !confirm('Log out, and roll the open transaction back?')) return;
    await ask('logout').catch(() => {});
    sessionStorage.clear();
    setLogin(null);
  };
  return html`
    <div class="bar">
      ${transaction === 'T' && html`<${Pill} level="warning">in a transaction<//>`}
      ${transaction === 'E' && html`<${Pill} level="failure">in a failed transaction<//>`}
      <select aria-label="Database" value=${who.database} disabled=${open} title=${open ? 'Run COMMIT or ROLLBACK first.' : ''}
        onChange=${(e) => setLogin({ ...who, database: e.target.value })}>
        ${names.map((name) => html`<option value=${name}>${name}</option>`)}
      </select>
      <span class="faint">${who.user}</span>
      <button onClick=${logOut}>Log out</button>
    </div>`;
}

render(html`<${App} />`, document.getElementById('app'));
