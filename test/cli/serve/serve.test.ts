// @module-tag slow
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Served, serveStore } from '../../../src/cli/serve/serve-store.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { keepThreads } from '../keep-threads.ts';
import { momusWithPages } from '../momus.ts';

keepThreads();

const temporary = temporaryFolder();
const ID = 'raft-stale-leader-read-6';
const MARKUP = '<img src=x onerror=alert(1)>';

let store: string;
let served: Served;

beforeAll(async () => {
  store = temporary('store');
  const bug = ['raft', '--bug', 'stale-leader-read', '--time-limit', '8s', '--seed', '6'];
  await momusWithPages('test', ...bug, '--store', store);
  served = await serveStore(new Store(store), 'momus', undefined);
}, 120_000);
afterAll(() => served.close());

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** Asks as any program may, with headers that no browser lets a page set. */
function ask(path: string, headers: Readonly<Record<string, string>> = {}, method = 'GET'): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const { hostname, port, pathname } = new URL(served.url);
    request({ hostname, port, path: pathname + path.slice(1), headers, method }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part) => {
        text += part;
      });
      response.on('end', () => resolve({ status: response.statusCode!, text }));
    })
      .on('error', reject)
      .end();
  });
}

/** A run like the real one, in which others have written what they liked. */
function copyOfRun(name: string): string {
  const folder = join(store, 'runs', name);
  cpSync(join(store, 'runs', ID), folder, { recursive: true });
  return folder;
}

test('a run has its proof, its report and the commands to go on with', async () => {
  expect((await ask('/')).text).toContain(`<a href="./runs/${ID}">${ID}</a>`);
  const { status, text } = await ask(`/runs/${ID}`);
  expect(status).toBe(200);
  expect(text).toContain('Stale read of x');
  expect(text).toContain(`<code>momus shrink ${ID} --store ${store}</code>`);
  const report = await ask(`/runs/${ID}/report`);
  expect(report.text).toBe(
    readFileSync(join(store, 'runs', ID, 'report.html'), 'utf8')
      .replace(/<title>.*</, `<title>${ID} - Momus<`)
      .replace('<div id="page"', `$& data-back="./../../runs/${ID}"`),
  );
});

test('a run without a report is not called missing', async () => {
  rmSync(join(copyOfRun('bare'), 'report.html'));
  expect(await ask('/runs/bare/report')).toMatchObject({
    status: 404,
    text: expect.stringContaining(
      'The run bare has no report yet. This command writes it: momus replay bare',
    ),
  });
});

test('what others have written is text, and no script of theirs gets through', async () => {
  const folder = copyOfRun(MARKUP);
  const verdict = join(folder, 'verdict.json');
  writeFileSync(verdict, readFileSync(verdict, 'utf8').replaceAll('stale-read', MARKUP));
  const report = join(folder, 'report.html');
  writeFileSync(
    report,
    readFileSync(report, 'utf8').replace('<body>', `<body>${MARKUP}<script>alert(1)</script>`),
  );
  const path = `/runs/${encodeURIComponent(MARKUP)}`;
  const pages = await Promise.all(['/', path, `${path}/report`].map((address) => ask(address)));
  expect(pages.map(({ status }) => status)).toEqual([200, 200, 200]);
  for (const { text } of pages) {
    expect(text).toMatch(/script-src 'sha256-[^;]*; style-src 'sha256-/);
    expect(text).not.toContain(MARKUP);
    expect(text).not.toContain('alert(1)</script>');
  }
  expect(pages[1]!.text).toContain('&lt;img src=x onerror=alert(1)&gt;');
});

test('a request without the token learns nothing', async () => {
  const { origin, pathname } = new URL(served.url);
  const other = await serveStore(new Store(store), 'momus');
  await other.close();
  for (const root of ['/', new URL(other.url).pathname, `${pathname.slice(0, -2)}/`])
    for (const path of ['', `runs/${ID}`, `runs/${ID}/report`, 'campaigns/nightly', 'missing'])
      for (const method of ['GET', 'POST']) {
        const response = await fetch(origin + root + path, { method });
        expect([response.status, await response.text()]).toEqual([
          403,
          'open the full URL that momus serve printed; it changes with each start\n',
        ]);
      }
});

test('links keep the token, which is in no page and no cookie', async () => {
  const token = new URL(served.url).pathname.slice(1, -1);
  for (const path of ['', `runs/${ID}`, 'runs/missing/report?a/b']) {
    const response = await fetch(served.url + path);
    const text = await response.text();
    expect(text + [...response.headers]).not.toContain(token);
    const links = [...text.matchAll(/<a [^>]*href="([^"]*)"/g)].map(
      ([, href]) => new URL(href!, response.url).href,
    );
    expect(links[0]).toBe(served.url);
    expect(links.filter((link) => !link.startsWith(served.url))).toEqual([]);
  }
});

test('other hosts, other pages and other methods are refused', async () => {
  const { host, port } = new URL(served.url);
  const statusOf = async (headers: Readonly<Record<string, string>>, method = 'GET') =>
    (await ask('/', headers, method)).status;
  // A name of somebody else's that leads to this machine.
  expect(await statusOf({ host: `evil.example:${port}` })).toBe(403);
  expect(await statusOf({ host: `127.0.0.1.evil.example:${port}` })).toBe(403);
  expect(await statusOf({ origin: 'https://evil.example' })).toBe(403);
  expect(await statusOf({ origin: 'http://localhost:3000' })).toBe(403);
  expect(await statusOf({ origin: 'null' })).toBe(403);
  expect(await statusOf({}, 'POST')).toBe(405);
  expect(await statusOf({ origin: `http://${host}` })).toBe(200);
  // Through a tunnel it has another port.
  expect(await statusOf({ host: 'localhost:9000', origin: 'http://localhost:9000' })).toBe(200);
});

test('no address and no link leads out of the store', async () => {
  const outside = temporary('outside');
  mkdirSync(outside);
  writeFileSync(join(outside, 'report.html'), ' class="packed">c2VjcmV0<');
  symlinkSync(outside, join(store, 'runs', 'folder'));
  symlinkSync(join(outside, 'report.html'), join(copyOfRun('file'), 'more'));
  for (const name of ['folder', 'file'])
    for (const path of [`/runs/${name}`, `/runs/${name}/report`])
      expect(await ask(path)).toMatchObject({
        status: 500,
        text: expect.stringContaining('is a link that leads out of the store'),
      });
  expect((await ask('/')).text).toContain('is a link that leads out of the store');
  for (const path of [
    '/runs/%2e%2e%2foutside',
    '/runs/..%2f..%2foutside/report',
    '/runs/%00',
    '/runs/%',
    '/index.jsonl',
  ])
    expect((await ask(path)).status, path).toBe(404);
});

test('a campaign that cannot be read hides nothing else', async () => {
  mkdirSync(join(store, 'campaigns', 'begun'), { recursive: true });
  mkdirSync(join(store, 'campaigns', 'torn'));
  writeFileSync(join(store, 'campaigns', 'torn', 'campaign.json'), '{');
  const { status, text } = await ask('/');
  expect(status).toBe(200);
  expect(text).toContain('begun holds no campaign');
  expect(text).toContain('JSON');
  expect(text).toContain(ID);
});

test('a port that is taken is named; without one another is found', async () => {
  const { port } = new URL(served.url);
  const { code, err } = await momusWithPages('serve', '--store', store, '--port', port);
  expect({ code, err }).toEqual({
    code: 64,
    err: `momus: --port: can't listen on ${port}: the port is in use`,
  });
  const other = await serveStore(new Store(store), 'momus');
  expect(new URL(other.url).port).not.toBe(port);
  await other.close();
});
