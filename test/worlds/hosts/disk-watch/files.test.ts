// @module-tag node-internals
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { startOnHost } from '../../node/host.ts';
import { project } from '../../node/project.ts';
import { CHANGES, watch } from './watch.ts';

/** Starts a simulated program in a project that has a `count.json`. */
function simulated(code: string) {
  const files = {
    'main.cjs': `const fs = require('node:fs');\n(async () => { ${code} })();`,
    'count.json': '{"n":1}',
    'lazy.cjs': '',
  };
  const file = join(project(files), 'main.cjs');
  const { ran, host, sim } = startOnHost(file);
  const watched = watch(host, dirname(file));
  void watched.contents.begin();
  const finish = () => {
    while (host.running.size > 0 && sim.step());
    expect(ran.stderr).toBe('');
    return ran.stdout;
  };
  return { watched, sim, finish };
}

test('a simulated program’s reads and changes of data are calls, but not those of code and logs', async () => {
  const { watched, finish } = simulated(`
    require('./lazy.cjs');
    const { n } = JSON.parse(await fs.promises.readFile('count.json'));
    await fs.promises.writeFile('draft-81.tmp', JSON.stringify({ n: n + 1 }));
    await fs.promises.rename('draft-81.tmp', 'count.json');
    fs.appendFileSync('app.log', 'saved');
    if (!fs.existsSync('orders')) fs.mkdirSync('orders/17', { recursive: true });
    fs.readdirSync('orders');`);
  finish();
  expect(watched.lines()).toEqual([
    'read count.json',
    'open draft-#.tmp',
    'write draft-#.tmp',
    'rename draft-#.tmp to count.json',
    'stat orders',
    'mkdir orders/#',
    'list orders',
  ]);
  expect(watched.calls[3]!.writes).toEqual(['draft-81.tmp', 'count.json']);
  expect(watched.calls[6]).toMatchObject({ effect: 'none', reads: ['orders/*'] });
  expect(await watched.contents.changes()).toEqual(CHANGES);
  expect(watched.contents.transient).toEqual(['files/draft-#.tmp']);
});

test('an asynchronous read can be delayed, and a synchronous one can only fail', () => {
  const { watched, sim, finish } = simulated(`
    setTimeout(() => fs.writeFileSync('count.json', 'later'), 500);
    setTimeout(() => {}, 2000);
    console.log(await fs.promises.readFile('count.json', 'utf8'));
    try { fs.readFileSync('count.json'); } catch (error) { console.log(error.code); }`);
  watched.disturb = (call) => {
    if (call.call.effect === 'write') return;
    const release = call.hold();
    if (release === undefined) call.fail();
    else sim.at(sim.now + SECOND, () => release(true));
  };
  expect(finish()).toBe('later\nEIO\n');
});

test('deeply nested JSON is compared as text', async () => {
  const content = '['.repeat(9_000) + ']'.repeat(9_000);
  const { watched, finish } = simulated(`fs.writeFileSync('deep.json', '${content}');`);
  finish();
  expect((await watched.contents.changes())['files/deep.json']!.added).toEqual([
    { path: 'deep.json', content },
  ]);
});

test('a temporary directory that is renamed into place shows only its result', async () => {
  const { watched, finish } = simulated(`
    const draft = fs.mkdtempSync('tmp-');
    fs.writeFileSync(draft + '/a.txt', 'text');
    fs.renameSync(draft, 'upload');`);
  finish();
  expect(Object.keys(await watched.contents.changes())).toEqual(['files/upload', 'files/upload/a.txt']);
});
