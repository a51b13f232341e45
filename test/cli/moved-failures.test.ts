// @module-tag slow
// Saved regressions whose crash point, call, site or branch has moved.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { momus } from './momus.ts';

keepProjects();

const LONG = { timeout: 600_000 };

const SAVE_AND_ENQUEUE = "await post('db', '/orders/7'); await post('queue', '/jobs/7');";

const FILES = {
  // Every process of every run would otherwise load undici and the loader of ES modules.
  'send.cjs': `const { request } = require('node:http');
exports.send = (method, url) => new Promise((resolve, reject) => {
  const read = (response) => resolve(response.toArray().then((chunks) => chunks.join('')));
  request('http://' + url, { method }, read).on('error', reject).end();
});`,
  'store.cjs': `const { createServer } = require('node:http');
const paths = [];
createServer(({ method, url }, response) => {
  if (method === 'POST') paths.push(url);
  response.end(paths.join());
}).listen(80);`,
  'api.cjs': `const fs = require('node:fs');
const { createServer } = require('node:http');
const { send } = require('./send.cjs');
const post = (host, path) => send('POST', host + path);
createServer(async ({ url }, response) => {
  if (url === '/order') { ${SAVE_AND_ENQUEUE} }
  else if (url === '/files') { fs.mkdirSync('order'); fs.mkdirSync('job'); }
  else await post('db', '/visits');
  response.end();
}).listen(80);`,
  'a.test.mjs': `import { existsSync } from 'node:fs';
import { test } from 'momus/test';
import { send } from './send.cjs';
const get = (url) => send('GET', url).catch(() => '');
test('orders', { fileSystem: 'ext4' }, async ({ host, faults, always, sleep }) => {
  for (const name of ['db', 'queue']) await host(name).start('store.cjs');
  await host('api').start('api.cjs');
  await sleep(5000 - (Date.now() % 5000));
  const ended = faults({ for: '2 s', 'kill:interval=10ms,duration=3s': 'api' });
  await sleep('100 ms');
  await get('api/order');
  await ended;
  const [orders, jobs] = [await get('db'), await get('queue')];
  const hasFiles = host('api').run(() => !existsSync('order') || existsSync('job'));
  always('has job', hasFiles && (!orders.includes('order') || (orders + jobs).includes('job')));
});`,
};

/** A project with one saved regression. */
class Project {
  private readonly files: Record<string, string> = { ...FILES };
  private directory = projectWith([], FILES);
  private savedAs = '';

  get file(): string {
    return this.path(this.savedAs);
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  async momus(...args: readonly string[]) {
    const { code, out, err } = await momus(...args, '--store', this.path('.momus'));
    if (code > 2 && code !== 125) throw new Error(out + err);
    return { code, out: out.replace(/\s+/g, ' ') };
  }

  async save(run: string): Promise<void> {
    const { out } = await this.momus('save', run, this.path('.momus/saved'), '--runs', '0', '--json');
    this.savedAs = relative(this.directory, JSON.parse(out).file);
  }

  /** Stores the first failure of `momus test`, and returns its ID. */
  async fail(...flags: readonly string[]): Promise<string> {
    const { code, out } = await this.momus(
      'test',
      this.path('a.test.mjs'),
      '--no-report',
      '--threads',
      '1',
      ...flags,
    );
    expect(code, out).toBe(1);
    return /replay (a\.test-\S+)/.exec(out)![1]!;
  }

  async saveSpec(settings: object): Promise<void> {
    const spec = {
      system: this.path('a.test.mjs'),
      workload: 'orders',
      seed: 1,
      semantics: 7,
      anomalies: ['has job'],
    };
    const file = join(projectWith([], { 'spec.yaml': stringify({ ...spec, ...settings }) }), 'spec.yaml');
    await this.save(file);
  }

  get recorded() {
    return parse(readFileSync(this.file, 'utf8')).recorded;
  }

  /** Continues in an edited copy of the project, because an edit in place would replace the worker process. */
  edit(name: string, from: string, to: string): void {
    expect(this.files[name]).toContain(from);
    this.files[name] = this.files[name]!.replace(from, to);
    const old = this.directory;
    this.directory = projectWith([], this.files);
    if (!existsSync(join(old, '.momus'))) return;
    cpSync(join(old, '.momus'), this.path('.momus'), { recursive: true });
    for (const file of readdirSync(this.path('.momus'), { recursive: true, encoding: 'utf8' })) {
      const path = this.path(join('.momus', file));
      if (file.endsWith('.yaml'))
        writeFileSync(path, readFileSync(path, 'utf8').replaceAll(old, this.directory));
    }
  }

  /** Delays the faults, and adds a call before those of the order. */
  move(): void {
    this.edit('a.test.mjs', 'const ended', "await sleep('10 s'); const ended");
    this.edit('a.test.mjs', "sleep('100 ms');", "sleep('100 ms'); await get('api/visit');");
  }

  fix(): void {
    this.edit('api.cjs', SAVE_AND_ENQUEUE, "await post('db', '/orders/7?with=job');");
  }

  async expectRegress(code: number, text: string, ...flags: readonly string[]): Promise<void> {
    const result = await this.momus(
      'regress',
      this.path('.momus/saved'),
      '--runs',
      '0',
      '--threads',
      '1',
      ...flags,
    );
    expect(result).toEqual({ code, out: expect.stringContaining(text) });
  }
}

const killAt = (aim: object) => ({
  script: { faults: [{ at: '5.05s', kind: 'process/kill', node: 'api', within: '1s', ...aim }] },
});

test(
  'a fault finds its call after a change, passes after a fix, and is unknown without the call',
  LONG,
  async () => {
    const project = new Project();
    await project.saveSpec(killAt({ on: 'call', nth: 2 }));
    expect(project.recorded.calls).toEqual([
      { call: 'POST /jobs/# to queue', after: 'POST /orders/# to db' },
    ]);
    project.move();
    await project.expectRegress(1, 'has job at a new position');
    const stored = readFileSync(project.path('.momus/runs/a.test-orders-1/spec.yaml'), 'utf8');
    expect(stored).not.toContain('floating');

    project.fix();
    await project.expectRegress(0, '1 passed');
    project.edit('a.test.mjs', "await get('api/order');", '');
    await project.expectRegress(2, 'the saved call is gone: POST /jobs/# to queue', '--known');
  },
);

test('a fault that missed its site in the failing run is moved in time', LONG, async () => {
  const project = new Project();
  project.edit(
    'api.cjs',
    "await post('queue'",
    "await new Promise((go) => setTimeout(go, 1200)); await post('queue'",
  );
  await project.saveSpec(killAt({ site: 'mkdir order [old]' }));
  expect(project.recorded.missedSites).toEqual(['mkdir order [old]']);
  project.move();
  await project.expectRegress(1, 'has job at a new position');
});

test('a crash point during faults is searched again', LONG, async () => {
  const project = new Project();
  const run = await project.fail('--seed', '1', '--crash-points');
  await project.save(run);
  expect(project.recorded.crashPoint).toEqual({ host: 'api', action: expect.stringContaining('queue') });
  project.move();
  await project.expectRegress(1, 'before it sends POST /jobs/7 to queue');
});

test('a branch passes only if the run reaches it unchanged', LONG, async () => {
  const project = new Project();
  project.edit('a.test.mjs', 'hasFiles && ', 'false && ');
  await project.saveSpec({
    branch: { at: '6s', seed: 2 },
    script: { faults: [] },
    recorded: { failed: 9, runs: 10 },
  });
  project.edit('a.test.mjs', 'false && ', '');
  await project.expectRegress(0, '1 passed');
  project.move();
  await project.expectRegress(2, 'differs before its branch point; other seeds can show a fix with --runs 2');
});
