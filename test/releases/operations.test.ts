// @module-tag slow
// @module-tag gate
// A user's server module with roles, a previous release and a procedure, with the regressions and the general campaign of 0.8.0.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { momus } from '../cli/momus.ts';
import { POSTGRES, TRACING } from '../suite/requirements.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { jsonAt, keepWarm, textAt } from '../suite/warm-commands.ts';
import { copyOf } from './copy-of.ts';
import { describeReplay } from './describe-replay.ts';
import { shapeOf } from './shape-of.ts';

keepWarm();

const RELEASE = '0.8.0';
const STORED = join(import.meta.dirname, 'stores', RELEASE);
/** The finding of the general campaign: the procedure `move` loses data. */
const FINDING = 'ecafb630';

/** Runs a command in a copy of the release's files, and returns its lines of JSON. */
const jsonOf = (...args: string[]) => jsonAt(copyOf(RELEASE), ...args, '--threads', '1');

// Faults by role, an upgrade and a procedure. Odd seeds pass, and even seeds fail. Each commit replays one run of each pair.
for (const seed of [1, 2, 3, 4, 5, 6])
  describeReplay(RELEASE, `shards-${seed}`, { like: 'files', ...nightlyUnless([1, 4, 5].includes(seed)) });

// The general campaign traces the servers. The entry of PostgreSQL identifies the CPU, the kernel and the C library.
for (const id of ['shards-1', 'shards-1-reduced'])
  describeReplay(RELEASE, id, {
    store: 'general',
    like: 'postgres',
    canRun: TRACING.isMet() && POSTGRES.isMet(),
    tracesNode: true,
    loaderCachePages: 10,
    tags: ['nightly'],
  });

test('the saved regressions of an upgrade and a procedure still fail', async () => {
  const found = (await jsonOf('regress', 'operations', '--known')).map(({ found }) => found);
  expect(found).toEqual(['still fails: lost', 'still fails: lost']);
});

test('the measured regression still fails', { tags: ['nightly'] }, async () => {
  expect(await jsonOf('regress', 'measured', '--known')).toMatchObject([{ found: 'still fails: lost' }]);
});

test('after a fix, the measured regression passes with a confidence from its stored rate', async () => {
  const project = copyOf(RELEASE);
  const server = join(project, 'shards-server.mjs');
  writeFileSync(server, readFileSync(server, 'utf8').replace("bug !== 'no-sync'", 'true'));
  const [result] = await jsonAt(project, 'regress', 'measured', '--runs', '3', '--threads', '1');
  expect(result).toMatchObject({ state: 'passed', confidence: expect.any(Number) });
  expect(result.confidence).toBeGreaterThan(0);
});

test('the finding of the general campaign is listed from its store', async () => {
  const { out } = await momus('list', 'findings', '--store', join(copyOf(RELEASE), 'general'));
  expect(out).toContain(FINDING);
});

test('the finding of the general campaign stays known in a new test', { tags: ['nightly'] }, async () => {
  const system = ['./shards.mjs', '--param', 'bug=no-restore'];
  const nemesis = ['--nemesis', 'maintenance:kinds=procedure,procedures=move,interval=300ms,duration=200ms'];
  const flags = ['--seed', '6', '--known', 'shards-known.yaml', '--no-report'];
  const { code, text } = await textAt(copyOf(RELEASE), 'test', ...system, ...nemesis, ...flags);
  expect({ code, text }).toEqual({ code: 0, text: expect.stringContaining(FINDING) });
});

// A later release may draw other runs and add fields, so this test omits the fields that depend on the drawn runs.
test.runIf(TRACING.isMet())(
  'a new general campaign has the released fields in its JSON',
  { timeout: 600_000 },
  async () => {
    const released = JSON.parse(readFileSync(join(STORED, 'json/general.json'), 'utf8').split('\n')[0]!);
    const [summary] = await jsonOf('campaign', './shards.mjs', '--seeds', '1', '--no-report');
    const { kinds, sites, struck, ...fixed } = released;
    const withoutParameters = { ...fixed, spec: { ...fixed.spec, systemParameters: {} } };
    expect(shapeOf(summary)).toEqual(expect.arrayContaining(shapeOf(withoutParameters)));
    expect(summary).toMatchObject({
      kinds: {},
      struck: { 'role:shard': expect.any(Number), 'role:router': expect.any(Number) },
    });
  },
);
