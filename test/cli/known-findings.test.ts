// @module-tag slow
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { readKnownFindings } from '../../src/cli/flags/known-file.ts';
import type { Finding } from '../../src/findings/finding.ts';
import { WatchedCampaign } from '../../src/search/campaign/watched-campaign.ts';
import { keepProjects, project } from '../worlds/node/project.ts';
import { keyValueSystem } from '../worlds/node/servers/key-value.ts';
import { momus } from './momus.ts';

keepProjects();

/** A test that loses an unsynced file in a power loss. `extra` runs after that check. */
const source = (extra = '') => `import fs from 'node:fs';
import { test } from 'momus/test';

const NAMES = [...'abcdefgh'];

test('store', async ({ host, faults, always }) => {
  const db = host('db');
  await db.run(async () => {
    for (const name of NAMES) fs.writeFileSync(name, 'saved');
    fs.fsyncSync(fs.openSync('.', 'r'));
  });
  await db.start('node', '-e', 'setInterval(() => {}, 1e9)');
  await faults({ for: '1 s', 'disk:kinds=lose-unsynced,interval=200ms,duration=100ms': 'db', 'pause:interval=200ms,duration=100ms': 'db' });
  always('the file survives', await db.run(async () => NAMES.every((name) => fs.readFileSync(name, 'utf8') === 'saved')));
  ${extra}
});
`;

async function campaign(directory: string, seeds: string, ...flags: string[]) {
  const file = join(directory, 'nightly.yaml');
  writeFileSync(file, `systems: [${join(directory, 'store.test.mjs')}]\nseeds: ${seeds}\n`);
  const own = flags.map((flag) => (flag.startsWith('--') ? flag : join(directory, flag)));
  return momus('campaign', file, '--threads', '1', '--store', join(directory, '.momus'), ...own);
}

test('a campaign fails only on findings that are new, also in a copy of the project with other seeds', async () => {
  const first = project({ 'store.test.mjs': source() });
  const found = await campaign(first, '1..2', '--update-known', 'known.yaml');
  expect(found).toMatchObject({ code: 0, err: expect.stringContaining('added 1 finding') });
  // The pauses are not needed, and a kill instead of the power loss is not enough.
  expect(found.out).toMatch(/needs +power loss\n +replay +momus replay \S+-reduced/);

  const copy = project({ 'store.test.mjs': `// Lines have moved.\n${source()}` });
  cpSync(join(first, 'known.yaml'), join(copy, 'known.yaml'));
  const again = await campaign(copy, '3..4', '--known', 'known.yaml');
  expect([again.code, again.out]).toEqual([
    0,
    expect.stringMatching(/known findings\n[\s\S]*no new finding/),
  ]);

  writeFileSync(join(copy, 'store.test.mjs'), source("always('another invariant', false);"));
  const worse = await campaign(
    copy,
    '3..4',
    '--known',
    'known.yaml',
    '--sarif',
    'out.sarif',
    '--junit',
    'out.xml',
  );
  expect([worse.code, worse.out]).toEqual([
    1,
    expect.stringMatching(/new findings\n +\w{8} +another invariant.*\n(.*\n)+ +needs +no fault/),
  ]);
  const { results, properties } = JSON.parse(readFileSync(join(copy, 'out.sarif'), 'utf8')).runs[0];
  const states = results.map(
    (one: Record<string, string>) => `${one.ruleId}: ${one.baselineState} ${one.level}`,
  );
  // GitHub would open an alert for a known finding too.
  expect(states).toEqual(['another invariant: new error']);
  expect(properties.knownFindings).toMatchObject([
    { isSeen: true, message: expect.stringContaining('the file survives') },
  ]);
  expect(readFileSync(join(copy, 'out.xml'), 'utf8')).toContain(
    'tests="3" failures="1" errors="0" skipped="1"',
  );
  const { tally } = new WatchedCampaign(join(copy, '.momus'), 'nightly').poll();
  expect(tally.findings.all.map(({ status }) => status).sort()).toEqual(['known', 'new']);
});

test('a goal that no run of a strict campaign reached is an error in its reports', async () => {
  const directory = project({
    'store.test.mjs': `import { test } from 'momus/test';
test('waits', async ({ sometimes, sleep }) => {
  sometimes('it happens', false);
  await sleep('1s');
});`,
  });
  const { code } = await campaign(
    directory,
    '1..2',
    '--strict',
    '--junit',
    'out.xml',
    '--sarif',
    'out.sarif',
  );
  expect(code).toBe(2);
  expect(readFileSync(join(directory, 'out.xml'), 'utf8')).toContain('tests="1" failures="0" errors="1"');
  const { results } = JSON.parse(readFileSync(join(directory, 'out.sarif'), 'utf8')).runs[0];
  expect(results).toMatchObject([{ message: { text: expect.stringContaining('has blind spots') } }]);
});

test('mistakes are reported before any run', async () => {
  const directory = project({ 'store.test.mjs': source() });
  const missing = await campaign(directory, '1', '--known', 'known.yaml');
  expect(missing).toMatchObject({ code: 64, err: expect.stringContaining('no such file; --update-known') });
  expect(await momus('campaign', 'redis')).toMatchObject({
    code: 64,
    err: expect.stringContaining('"redis-sentinel"'),
  });
});

test('accept adds the findings of a stored campaign', async () => {
  const directory = project({ 'store.test.mjs': source("always('another invariant', false);") });
  const [known, store] = [join(directory, 'known.yaml'), join(directory, '.momus')];
  const accept = (...args: string[]) => momus('accept', ...args, '--known', known, '--store', store);
  expect(await accept('--reason', 'early')).toMatchObject({
    code: 64,
    err: expect.stringContaining('no campaign'),
  });
  const found = await campaign(directory, '1..2');
  expect([found.code, found.out]).toEqual([1, expect.stringContaining('findings: 2 new, 0 documented')]);

  const [, id] = /(\w{8}) +the file survives/.exec(found.out)!;
  expect(await accept(id!)).toMatchObject({ code: 64, err: expect.stringContaining('--reason is required') });
  expect(await accept(id!, '--reason', 'TEXT')).toMatchObject({
    code: 64,
    err: expect.stringContaining('placeholder'),
  });
  expect(await accept('0000000f', '--reason', 'x')).toMatchObject({
    code: 64,
    err: expect.stringContaining('0000000f'),
  });
  expect(await accept(id!, '--reason', 'no sync: #12')).toMatchObject({
    code: 0,
    out: expect.stringContaining('accepted 1 finding'),
  });

  await accept('--reason', 'the rest');
  expect(readKnownFindings(known)).toMatchObject([
    { id, needs: 'power loss', reason: 'no sync: #12' },
    { needs: 'no fault', reason: 'the rest' },
  ]);
});

test('accept and test --update-known finish a reduction, and write the same entry', async () => {
  const directory = project({ 'store.test.mjs': source() });
  const [one, other, store] = ['one.yaml', 'other.yaml', '.momus'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  await campaign(directory, '1', '--no-report');
  const file = join(store, 'campaigns/nightly/campaign.json');
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), reductions: {} }));
  const [{ id }] = new WatchedCampaign(store, 'nightly').poll().tally.findings.all as [Finding];
  await momus('accept', id, '--reason', 'not triaged yet', '--known', one, '--store', store);
  const flags = ['--seed', '1', '--threads', '1', '--no-report', '--store', store];
  await momus('test', join(directory, 'store.test.mjs'), ...flags, '--update-known', other);
  const entries = readKnownFindings(one);
  expect(entries).toMatchObject([{ needs: 'power loss', files: expect.arrayContaining(['a']) }]);
  expect(readKnownFindings(other)).toMatchObject(entries.map(({ finding: _, ...evidence }) => evidence));
});

test('a known failure does not hide the same failure of a test with the same name in another directory', async () => {
  const directory = project({});
  const systems = ['orders', 'payments'].map((name) => join(directory, name, 'a.test.mjs'));
  writeFileSync(join(directory, 'both.yaml'), JSON.stringify({ systems, seeds: 1 }));
  const write = (name: string, holds: boolean) => {
    mkdirSync(join(directory, name), { recursive: true });
    const text = `import { test } from 'momus/test';\ntest('t', ({ always }) => { always('x', ${holds}); always('y', ${holds}); });`;
    writeFileSync(join(directory, name, 'a.test.mjs'), text);
  };
  const run = (flag: string) =>
    momus(
      ...['campaign', join(directory, 'both.yaml'), flag, join(directory, 'known.yaml'), '--threads', '1'],
      ...['--store', join(directory, '.momus'), '--sarif', join(directory, 'out.sarif')],
    );
  write('orders', false);
  write('payments', true);
  const first = await run('--update-known');
  expect(first.out + first.err).toMatch(/✗ x in a.test.mjs "t", seed 1\n/);
  expect(readFileSync(join(directory, 'known.yaml'), 'utf8')).toContain('tests: [orders/a.test.mjs]');
  expect((await run('--known')).code).toBe(0);

  write('payments', false);
  expect(await run('--known')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/new +test \S*payments/),
  });
  const { results } = JSON.parse(readFileSync(join(directory, 'out.sarif'), 'utf8')).runs[0];
  const hashes = results.map(
    ({ partialFingerprints }: Record<string, Record<string, string>>) =>
      partialFingerprints!.primaryLocationLineHash,
  );
  expect(new Set(hashes).size).toBe(2);
});

test('a test whose server always crashes while it boots is unknown, even if the crash is known', async () => {
  const more = `processes: () => [{ name: 'server', command: ['node', '-e', 'console.error("panic: runtime error: invalid memory address or nil pointer dereference"); process.exit(2)'] }],`;
  const module = keyValueSystem({ more });
  const [known, store] = [join(dirname(module), 'known.yaml'), join(dirname(module), '.momus')];
  const flags = ['--world', 'sim', '--nemesis', 'none', '--seed', '1', '--store', store];
  await momus('test', module, ...flags, '--update-known', known);
  const { code, out } = await momus('test', module, ...flags, '--known', known);
  expect([code, out]).toEqual([
    2,
    expect.stringMatching(/0 new findings, 1 known[\s\S]*no run tested anything/),
  ]);
});
