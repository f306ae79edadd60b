// Uses the console as a person would. The test gives the cluster in the environment, and has filled it.
const assert = require('node:assert');
const fs = require('node:fs');
const http = require('node:http');
const { chromium } = require('playwright-core');
const { Client } = require('pg');

const { CHROMIUM, URL: url, DSN: dsn, PIDS, PICTURES, HOSTILE: hostile } = process.env;

async function main(browser) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 860 }, acceptDownloads: true });
  const complaints = [];
  page.setDefaultTimeout(40000);
  page.on('pageerror', (e) => complaints.push(e.stack ?? e.message));
  page.on('console', (m) => m.text().includes('Content Security Policy') && complaints.push(m.text()));
  page.on('request', (r) => !r.url().includes(url) && complaints.push('asked for ' + r.url()));
  page.on('dialog', (d) => (d.type() === 'confirm' ? d.accept() : complaints.push('a dialog: ' + d.message())));
  const see = (text, within = page) => within.getByText(text).first().waitFor();
  const card = (name) => page.getByRole('region', { name });
  const press = (name, within = page) => within.getByRole('button', { name }).first().click();
  const open = (name) => page.getByRole('link', { name, exact: true }).click();
  const picture = async (name) => {
    assert.equal(await page.locator('main img, main script').count(), 0, name + ': a text has become markup');
    assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), name + ': the page is wider than the window');
    if (PICTURES) await page.screenshot({ path: `${PICTURES}/${name}.png` });
  };
  const connect = async () => {
    const client = new Client(dsn);
    await client.connect();
    return client.on('error', () => {});
  };

  await page.goto(url);
  await see('3 of 3');
  await page.locator('canvas').first().waitFor();
  await picture('cluster');

  // By the keyboard alone: to the second page, and through the login.
  for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
  await page.locator('input[name=user]:focus').waitFor();
  await page.keyboard.press('Control+A');
  await page.keyboard.type('nobody\n');
  await see('role "nobody" does not exist');
  await picture('login');
  await page.keyboard.press('Control+A');
  await page.keyboard.type('postgres\n');
  await see('1 to 50 of 1,002', card('Tables of postgres'));
  await picture('databases');
  await page.getByLabel('Find a table').fill('onerror');
  await see(hostile, card('Tables of postgres'));
  await picture('search');
  await page.getByLabel('Find a table').fill('boat');
  await open('public.boat');
  await see('boat_name_idx', card('Indexes'));
  await see('PRIMARY KEY (id)', card('Constraints'));
  await picture('table');

  await open('Sessions');
  await see('Nobody waits for a lock.');
  const [holder, waiter] = [await connect(), await connect()];
  await holder.query('BEGIN; UPDATE boat SET oars = 0 WHERE id = 1');
  const waits = waiter.query(`UPDATE boat SET oars = 1 WHERE id = 1 -- ${hostile}`).catch((e) => e.code);
  await see(hostile, card('Who waits for whom').locator('ul ul'));
  await see('· n2 · 127.0.0.1 · idle in transaction', card('Who waits for whom'));
  await picture('sessions');
  await press('Cancel the statement of ' + waiter.processID);
  assert.equal(await waits, '57014');
  const ended = new Promise((resolve) => holder.on('error', resolve));
  const goesOn = waiter.query('UPDATE boat SET oars = 1 WHERE id = 1');
  await press('End the blocker ' + holder.processID);
  assert.equal((await ended).code, '57P01');
  assert.equal((await goesOn).rowCount, 1);
  const idle = await connect();
  const endedToo = new Promise((resolve) => idle.on('error', resolve));
  await press('End session ' + idle.processID);
  assert.equal((await endedToo).code, '57P01');

  await open('Statements');
  await press('Create the extension');
  await page.getByText('Create the extension').waitFor({ state: 'detached' });
  await waiter.query('SELECT a.name, count(*) FROM boat a JOIN boat b ON b.oars = a.id WHERE a.oars > $1 GROUP BY 1 ORDER BY 2', [3]);
  await page.reload();
  await page.getByRole('row', { name: 'JOIN boat b' }).getByRole('link', { name: 'Details' }).click();
  await see('on boat', card('Plan').locator('ul ul'));
  await picture('statements');

  await open('Jobs');
  await see('CREATE EXTENSION pg_cron');
  await waiter.query('CREATE EXTENSION pg_cron');
  await waiter.query("SELECT cron.schedule('count boats', '1 second', 'SELECT count(*) FROM boat'), cron.schedule($1, '2 seconds', $2)", [hostile, `SELECT '${hostile}'::int`]);
  await see('1 row', card('Last runs'));
  await see(`invalid input syntax for type integer: "${hostile}"`, card('Last runs'));
  await press('Pause job 1');
  await see('paused', card('Scheduled jobs'));
  assert.equal((await waiter.query('SELECT FROM cron.job WHERE active')).rowCount, 1);
  await picture('jobs');
  await waiter.query('DROP EXTENSION pg_cron');

  await open('Replication');
  await see('unread', card('Replication slots'));
  await see('This cluster follows no other server.', card('Subscriptions'));
  await picture('replication');

  await open('Backups');
  await see('before the voyage');
  await see(process.env.ARCHIVE, card('The archive'));
  await see('7 d', card('The archive'));
  await picture('backups');
  const label = process.env.ARCHIVE + '/polyreme-archive.json';
  fs.renameSync(label, label + '.away');
  await page.getByRole('alert').filter({ hasText: 'Mount its share' }).first().waitFor({ timeout: 60000 });
  fs.renameSync(label + '.away', label);

  await open('Query');
  const run = async (sql) => {
    await page.getByLabel('SQL').fill(sql);
    await page.keyboard.press('Control+Enter');
  };
  await run('BEGIN; SELECT 1 / 0');
  await see('division by zero (22012)');
  await see('in a failed transaction');
  await picture('error');
  await run('ROLLBACK; SET application_name = kept');
  await card('SET').waitFor();
  await run('SELECT pg_sleep(600)');
  while ((await waiter.query("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")).rowCount === 0);
  await page.keyboard.press('Escape');
  await see('The statement was canceled.');
  await run(`SELECT g, current_setting('application_name') AS name, '${hostile}' AS text, NULL AS nothing FROM generate_series(1, 1000000) g`);
  await see('The first 1,000 of 1,000,000 rows');
  await see('kept');
  assert((await page.getByLabel('SQL').boundingBox()).y < (await card('SELECT 1000000').boundingBox()).y, 'the rows are above the editor');
  await page.emulateMedia({ colorScheme: 'dark' });
  await picture('query');
  await page.getByLabel('SQL').fill(`SELECT -1 AS "=n", '=1+1' AS f, E'a,"b"\\n' AS t`);
  const [download] = await Promise.all([page.waitForEvent('download'), press('Run to CSV')]);
  assert.equal(fs.readFileSync(await download.path(), 'utf8'), `\uFEFF'=n,f,t\n-1,'=1+1,"a,""b""\n"\n`);

  // A transaction is shown on every page, keeps its database, and ends with its tab.
  const tab = await (await browser.newContext()).newPage();
  await tab.goto(url + '#query');
  await press('Log in', tab);
  await tab.getByLabel('SQL').fill('BEGIN; LOCK TABLE boat');
  await press(/^Run$/, tab);
  await see('in a transaction', tab);
  await tab.getByRole('link', { name: 'Cluster' }).click();
  await see('in a transaction', tab);
  assert(await tab.getByLabel('Database').isDisabled(), 'the database can be changed within a transaction');
  const [question] = await Promise.all([tab.waitForEvent('dialog'), tab.close({ runBeforeUnload: true })]);
  assert.equal(question.type(), 'beforeunload');
  await question.accept();
  await waiter.query("SET lock_timeout = '20s'; SELECT FROM boat LIMIT 1");
  await waiter.end();

  // Another site in the same browser.
  const site = http.createServer((_, response) => response.end('<p>another site')).listen(0, '127.0.0.1');
  await new Promise((resolve) => site.on('listening', resolve));
  const other = await browser.newPage();
  await other.goto(`http://localhost:${site.address().port}/`);
  const statuses = [];
  other.on('response', (r) => statuses.push(r.status()));
  assert.equal(await other.evaluate(async (node) => {
    await fetch(node + 'cluster/leave', { method: 'POST', mode: 'no-cors', body: '{"node": "n3"}' }).catch(() => {});
    return fetch(node + 'status').then(() => 'read', () => 'refused');
  }, url), 'refused');
  assert(statuses.every((status) => status === 403), 'another site has got ' + statuses);
  await other.close();
  site.close();

  await open('Cluster');
  await see('3 of 3');
  const [own, second, third] = PIDS.split(' ').map(Number);
  await see('n3', card('Memory, in MB'));
  process.kill(third, 'SIGKILL');
  await see('n3 has stopped answering', card('Events'));
  while ((await (await fetch(url + 'status')).json()).nodes.filter((n) => n.warnings?.join().includes('no new connection')).length < 2) await page.waitForTimeout(200);
  await page.reload();
  await see(/n3 at .* does not answer/);
  await page.waitForFunction(() => document.querySelectorAll('.note').length === 1); // The archive may be finding its next writer.
  assert.doesNotMatch(await page.locator('.note').innerText(), /dial tcp|[0-9a-f]{16}/);
  await see('n3', card('Memory, in MB'));
  await picture('node-down');
  await open('n3');
  await see('n3 has stopped answering', card('Events'));
  await card('CPU, in % of one core').locator('canvas').waitFor();
  await picture('node');
  await open('Cluster');
  process.kill(second, 'SIGKILL');
  await see('there is no leader: 1 of 3 voters answer, and 2 are needed');
  await page.setViewportSize({ width: 390, height: 800 });
  await page.emulateMedia({ colorScheme: 'light' });
  await page.reload();
  await see('there is no leader');
  await picture('narrow');
  process.kill(own, 'SIGKILL');
  await see('This node does not answer.');
  assert.deepEqual(complaints, []);
}

(async () => {
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost'] });
  const failure = await main(browser).catch((e) => e);
  await browser.close();
  console.log(failure ?? 'ok');
  process.exit(failure ? 1 : 0);
})();
