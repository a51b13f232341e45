// @module-tag slow
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Verdict } from '../../../checkers/checker.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { POSTGRES, TRACING } from '../../suite/requirements.ts';
import { keepWarm } from '../../suite/warm-commands.ts';

keepWarm({ GITHUB_ACTIONS: 'true' });
const temporary = temporaryFolder();
const store = () => ['--store', temporary('store')];

/** Copies the project, and returns the path of one of its files. */
function copy(name: string, file: string): string {
  const folder = temporary(name);
  cpSync(join(import.meta.dirname, 'project'), folder, { recursive: true });
  return join(folder, file);
}

let counterTests: string;
beforeAll(() => {
  const root = join(import.meta.dirname, '../../..');
  mkdirSync(temporary('node_modules'));
  for (const name of ['pg', 'ioredis'])
    symlinkSync(join(root, 'node_modules', name), join(temporary('node_modules'), name));
  counterTests = copy('project', 'counter.test.mjs');
});

/** Runs `momus test --json`. Returns its exit code, its findings with their stored runs, and the text of its verdicts. */
async function tested(file: string, name: string, ...flags: string[]) {
  const { code, out, err } = await momus(
    'test',
    file,
    '-t',
    name,
    '--threads',
    '1',
    '--json',
    ...flags,
    ...store(),
  );
  if (out === '') throw new Error(err);
  const results = out.split('\n').map((line) => JSON.parse(line) as { run: string; verdicts: Verdict[] });
  const verdicts = results.flatMap((result) => result.verdicts);
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
  const lines = [
    ...verdicts.flatMap(({ notes = [], reason = [], vacuous }) => [reason, notes, vacuous].flat()),
    ...anomalies.flatMap(({ message, stack = [] }) => [message, ...stack]),
  ];
  return {
    code,
    runs: results.map(({ run }) => run),
    findings: anomalies.map(({ kind, subtype }) => `${kind}: ${subtype}`),
    text: lines.join('\n'),
  };
}

const interleaved = (name: string, limit = 100) => tested(counterTests, name, `--interleave=${limit}`);

describe('a service that keeps a counter in a file', () => {
  test('a lost update is found, and replays', async () => {
    const { code, findings, text, runs } = await interleaved('racy', 2);
    expect([code, findings]).toEqual([1, ['race: POST /count twice']]);
    expect(text).toContain('GET /count.body.count is 1 instead of 2');
    expect(text).toMatch(/^A {2}read count +counter\.mjs:\d+\nB {2}read count/m);
    expect((await momus('show', runs[0]!, '--calls', ...store())).out).toMatch(/delayed while B ran/);
    expect(await momus('replay', runs[0]!, ...store())).toMatchObject({
      code: 1,
      out: expect.stringContaining('✓ the same run'),
    });
    expect((await momus('check', join(temporary('store'), 'runs', runs[0]!))).code).toBe(1);
  });

  test('a conflict without an effect is an abort, a lock may expire, and the pass states its evidence', async () => {
    const { code, text } = await interleaved('conflict');
    expect(code).toBe(0);
    expect(text).toMatch(/tried 2 of 2 operations: \d+ interleavings of 2 pairs, and \d+ interruptions/);
    expect(text).toContain('completed the plan');
    expect(text).toMatch(/ignored 1 field .*: POST \/count\.body\.server$/m);
  });

  test('a difference can be accepted by its path, and the limit is a blind spot', async () => {
    const { code, text } = await interleaved('accepted', 1);
    expect(code).toBe(0);
    expect(text).toContain('accepted differences in GET /count: approximate');
    expect(text).toMatch(/the limit of 1 trial left out .* of the plan/);
  });

  test('an application in the process of the test is interleaved', async () => {
    expect((await interleaved('in process', 1)).findings).toEqual(['race: POST / twice']);
  });

  test('a search that can verify nothing says so', async () => {
    expect(await interleaved('only reads')).toMatchObject({
      code: 2,
      text: expect.stringContaining('only read'),
    });
    expect((await interleaved('no reads', 1)).text).toContain('no database shows the effect of POST /count');
  });

  test('a file that is named like a log is data if the service reads it', async () => {
    const { findings, text } = await interleaved('in a log', 1);
    expect(findings).toEqual(['race: POST /count twice']);
    expect(text).toContain('api.files/count.log[].content is 1 instead of 2');
  });

  test('a retry after a long backoff is seen, although the state matches before it', async () => {
    const { findings, text } = await interleaved('late duplicate', 9);
    expect(findings).toEqual(['half-done: POST /, after changing requests.payments']);
    expect(text).toContain('requests.payments[] also has');
  });

  test('flags that select another mode are usage errors', async () => {
    expect((await momus('test', 'raft', '--interleave')).err).toContain('only to function tests');
    expect((await momus('test', counterTests, '--interleave', '--explore')).err).toContain(
      'cannot be combined',
    );
    expect((await momus('test', counterTests, '--bail', '--known', 'known.yaml')).err).toContain(
      '--known cannot be combined with --bail',
    );
  });
});

describe('requests of an ordinary run', () => {
  test('are in the history, but not in that of a checker', async () => {
    const { code, text, runs } = await tested(counterTests, 'checked');
    expect(code).toBe(1);
    expect(text).toMatch(/Process 0's read\(\) = 2 .* exactly 1/);
    const history = readFileSync(join(temporary('store'), 'runs', runs[0]!, 'history.jsonl'), 'utf8');
    const invocations = history.split('\n').filter((line) => line.includes('"invoke"'));
    expect(invocations.map((line) => JSON.parse(line).f)).toEqual(['GET', 'add', 'POST', 'read']);
  });
});

/** A search performs dozens of runs with traced servers. */
const LONG = { timeout: 600_000 };

describe('the requests of a command', LONG, () => {
  const search = (name: string, limit = 2) =>
    tested(join(temporary('project'), 'commands.test.mjs'), name, `--interleave=${limit}`);

  test('outlast the timeouts and the clean-up of a suite', async () => {
    const { code, text } = await search('correct suite');
    expect([code, text]).toEqual([0, expect.stringContaining('tried 1 of 2 operations')]);
    expect(text).not.toContain('went on');
  });

  test('are operations, although a test of the suite fails', async () => {
    const { findings } = await search('failing suite', 1);
    expect(findings[0]).toBe('race: POST /count twice');
    expect(findings.length).toBeGreaterThan(1);
  });

  test('give no verdict if their client gives up during a trial', async () => {
    const { code, text } = await search('impatient suite');
    expect([code, text]).toEqual([2, expect.stringContaining('the suite went on during a trial')]);
  });
});

describe.runIf(TRACING.isMet() && POSTGRES.isMet())('a shop on PostgreSQL', LONG, () => {
  const shop = (name: string, limit: number) =>
    tested(join(temporary('project'), 'shop.test.mjs'), name, `--interleave=${limit}`);

  test('a double payment and half-done requests are found', { tags: ['nightly'] }, async () => {
    const { findings, text } = await shop('broken', 12);
    expect(findings).toEqual([
      'race: POST /orders/:id/pay twice',
      'half-done: POST /orders/:id/pay, after changing requests.payments',
      'half-done: POST /orders, after changing db.orders',
    ]);
    expect(text).toContain(
      'requests.payments[] also has {"method":"POST","path":"/charges","body":{"order":1}}',
    );
  });
});

describe.runIf(TRACING.isMet() && POSTGRES.isMet())('a pool with a timeout', LONG, () => {
  test.each([
    ['nested', 1, 'Pool exhaustion'],
    ['overloaded', 0, '✓ valid'],
  ])('a burst on the %s service exits with %i', async (name, code, text) => {
    const file = join(temporary('project'), `${name}.yaml`);
    const trial = { operation: 1, names: ['POST /'], kind: 'burst', order: 'A', settle: '2s' };
    writeFileSync(file, JSON.stringify({ system: './pool.test.mjs', workload: name, seed: 1, trial }));
    expect(await momus('replay', file, '--runs', '0', ...store())).toMatchObject({
      code,
      out: expect.stringContaining(text),
    });
  });
});
