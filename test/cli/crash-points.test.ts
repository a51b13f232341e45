// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Verdict } from '../../checkers/checker.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { CRASH_PROJECT } from './crash-project.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();
const file = (name: string) => join(temporary('project'), name);
const store = () => ['--store', temporary('store')];

beforeAll(() => {
  mkdirSync(file(''));
  for (const [name, text] of Object.entries(CRASH_PROJECT)) writeFileSync(file(name), text);
});

/** The exit code of `momus test`, the stored run, and all that the verdicts say in words. */
async function tested(...argv: string[]) {
  const { code, out, err } = await momus('test', ...argv, '--json', ...store());
  if (out === '') throw new Error(err);
  const { run, verdicts } = JSON.parse(out) as { run: string; verdicts: Verdict[] };
  const text = verdicts.flatMap(({ notes = [], reason = [], vacuous }) => [reason, notes, vacuous].flat());
  return { code, run, text: text.join('\n') };
}

const ofTest = (name: string, ...flags: string[]) => tested(file('db.test.mjs'), '-t', name, ...flags);

async function expectReplay(run: string): Promise<void> {
  const { code, out } = await momus('replay', run, ...store());
  expect([code, out]).toEqual([1, expect.stringContaining('✓ the same run')]);
}

describe('crash points of function tests', () => {
  test('a test that asserts on acknowledged operations checks every state', async () => {
    const { code, text } = await ofTest('server safely');
    expect([code, text]).toEqual([0, expect.stringMatching(/^all \d+ crash states recover/m)]);
  });

  test('a crash between two calls of a function is found, and replays', async () => {
    const { code, text, run } = await ofTest('library inPlace');
    expect([code, text]).toEqual([1, expect.stringMatching(/loses power after the truncation of \S*data/)]);
    await expectReplay(run);
  });

  test.each([
    ['library safely', 'it may expect work that the crash prevented'],
    ['uncaught', 'the crash interrupted an operation'],
  ])(
    '%s: an interrupted operation is no violation, and the pass does not claim all states',
    async (name, why) => {
      const { code, text } = await ofTest(name);
      expect([code, text]).toEqual([0, expect.stringMatching(/^\d+ of \d+ crash states recover/m)]);
      expect(text).toContain(why);
    },
  );

  test('a test without a crash point does not pass', async () => {
    const { code, text } = await ofTest('no power loss');
    expect([code, text]).toEqual([2, expect.stringContaining('there is no crash point')]);
  });
});

describe('crash points of spec tests', () => {
  const RAFT = [
    'raft',
    '--nodes',
    '1',
    '--time-limit',
    '400ms',
    '--rate',
    '20',
    '--seed',
    '1',
    '--crash-points',
  ];

  test('a missing sync is found, and its run replays', async () => {
    const { code, text, run } = await tested(...RAFT, '--bug', 'log-not-fsynced');
    expect([code, text]).toEqual([1, expect.stringContaining('does not recover: n1 loses power')]);
    await expectReplay(run);
  });

  test.each([
    [['--nemesis', 'kill'], 'cannot be combined with --nemesis'],
    [['--explore'], 'cannot be combined with --explore'],
    [['--crash-points=0'], 'is not a positive integer'],
    [['--node-faults', 'crash-stop'], 'goes beyond the model'],
  ])('%j is rejected', async (flags, message) => {
    const { code, err } = await momus('test', ...RAFT, ...flags, ...store());
    expect([code, err]).toEqual([64, expect.stringContaining(message)]);
  });
});

describe('faults aimed at events', () => {
  test('a power loss just after a response takes the acknowledged write', async () => {
    const { code, text, run } = await ofTest('aimed');
    expect([code, text]).toEqual([1, expect.stringContaining('hint: db responded to "PUT /1"')]);
    await expectReplay(run);
  });

  test.each(['kill', 'pause', 'partition'])(
    '%s strikes between a commit and its acknowledgement',
    async (name) => {
      expect((await ofTest(`before response ${name}`)).code).toBe(0);
    },
  );

  test('an event that never happens is a blind spot', async () => {
    expect((await ofTest('no event')).text).toContain('no fault struck just after a sync');
  });
});
