// @module-tag slow
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Verdict } from '../../../checkers/checker.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { POSTGRES, PYTHON, REDIS, TRACING } from '../../suite/requirements.ts';
import { keepWarm, momusAt } from '../../suite/warm-commands.ts';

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
  test('a lost update is found, replays, and passes as a regression once it is fixed', async () => {
    const file = copy('fixing', 'counter.test.mjs');
    const { code, findings, text, runs } = await tested(file, 'racy', '--interleave=2');
    expect([code, findings]).toEqual([1, ['race: POST /count twice']]);
    expect(text).toContain('GET /count.body.count is 1 instead of 2');
    expect(text).toMatch(/^A {2}read count +counter\.mjs:\d+\nB {2}read count/m);
    expect((await momus('show', runs[0]!, '--calls', ...store())).out).toMatch(/delayed while B ran/);
    expect(await momus('replay', runs[0]!, ...store())).toMatchObject({
      code: 1,
      out: expect.stringContaining('✓ the same run'),
    });
    expect((await momus('check', join(temporary('store'), 'runs', runs[0]!))).code).toBe(1);
    expect((await momus('shrink', runs[0]!, ...store())).err).toContain('already minimal');

    const regressions = join(temporary('fixing'), 'regressions');
    expect((await momus('save', runs[0]!, regressions, ...store())).code).toBe(0);

    // The saved trial finds its operation after the test has gained a request, and says so once the operation is gone.
    const original = readFileSync(file, 'utf8');
    const regressWith = (text: string, ...flags: string[]) => {
      writeFileSync(file, original.replace("    await send('POST');\n    assert", `${text}\n    assert`));
      return momus('regress', regressions, ...flags, ...store());
    };
    expect((await regressWith("await send('GET'); await send('POST');", '--runs', '0')).code).toBe(1);
    expect(await regressWith("await send('PUT');")).toMatchObject({
      code: 2,
      out: expect.stringMatching(/no longer has the operation\s+POST\s+\/count/),
    });
    writeFileSync(file, original);

    const service = join(temporary('fixing'), 'counter.mjs');
    writeFileSync(
      service,
      readFileSync(service, 'utf8').replace("mode === 'racy'", 'false').replace(': 500', ': 409'),
    );
    expect((await momus('regress', regressions, ...store())).code).toBe(0);
  });

  test('a conflict without an effect is an abort, a lock may expire, and the pass states its evidence', async () => {
    const { code, text } = await interleaved('conflict');
    expect(code).toBe(0);
    expect(text).toMatch(/tried 2 of 2 operations: \d+ interleavings of 2 pairs, and \d+ interruptions/);
    expect(text).toContain('completed the plan');
    expect(text).toMatch(/ignored 1 field .*: POST \/count\.body\.server$/m);
  });

  test('an unhandled error without an effect is a lesser finding', async () => {
    expect((await interleaved('unhandled', 1)).findings).toEqual(['unhandled-conflict: POST /count twice']);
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

  // On each commit, test/search and test/releases cover both halves.
  test('a campaign reports the findings of the test option, and accepts them once they are known', {
    tags: ['nightly'],
  }, async () => {
    const [campaign, known] = [temporary('campaign.yaml'), temporary('known.yaml')];
    writeFileSync(campaign, `seeds: 1\ninclude:\n  - { system: ${counterTests}, workload: declared }\n`);
    const first = await momus('campaign', campaign, '--threads', '1', '--update-known', known, ...store());
    expect(first.out).toContain('race');
    expect((await momus('campaign', campaign, '--threads', '1', '--known', known, ...store())).code).toBe(0);

    // The same file serves `momus test`.
    const junit = temporary('known.xml');
    const accepted = await momus(
      'test',
      counterTests,
      '-t',
      'declared',
      '--threads',
      '1',
      '--known',
      known,
      '--junit',
      junit,
      ...store(),
    );
    expect(accepted).toMatchObject({ code: 0, out: expect.stringMatching(/✓ 0 new findings, [1-9] known/) });
    expect(readFileSync(junit, 'utf8')).toContain('<skipped message="known: race: POST /count twice');
  });

  test('only new findings fail a test, and its reports point at their source lines', async () => {
    const folder = dirname(copy('ci', 'counter.test.mjs'));
    const textOf = (file: string) => readFileSync(join(folder, file), 'utf8');
    const run = async (command: string) => {
      const { exitCode, all } = await momusAt(folder, ...command.split(' '));
      return { code: exitCode, text: all };
    };
    const search = (flags: string) => run(`test counter.test.mjs -t racy --seed 1 --threads 1 ${flags}`);
    // A second write adds a second bug.
    writeFileSync(
      join(folder, 'counter.mjs'),
      textOf('counter.mjs').replace(/await rename.*/, "$&\n    await writeFile('copy', String(count));"),
    );
    // The results go outside the project, because a new file in it would replace the worker process.
    const first = await search('--interleave=1 --no-report --update-known ../ci.yaml');
    expect(first).toMatchObject({ code: 0, text: expect.stringContaining('added 1 finding to ../ci.yaml') });

    const { code, text } = await search('--interleave=6 --known ../ci.yaml --sarif ../ci.sarif');
    expect(code, text).toBe(1);
    expect(text).toMatch(/known +[\da-f]{8} {2}race: POST \/count twice/);
    const { results, properties } = JSON.parse(textOf('../ci.sarif')).runs[0];
    const { artifactLocation, region } = results[0].locations[0].physicalLocation;
    expect([properties.knownFindings.length, artifactLocation.uri]).toEqual([1, 'counter.mjs']);
    expect(textOf('counter.mjs').split('\n')[region.startLine - 1]).toMatch(/writeFile|rename/);
    expect(text).toContain(`::error file=counter.mjs,line=${region.startLine},`);
    const page = textOf(/all findings {2}(.*)/.exec(text)![1]!);
    expect(page).toMatch(/race: POST \/count twice.*curl -X POST http:\/\/api/s);

    await run('save counter.test-racy-1 .saved --runs 0');
    const regressed = await run('regress .saved --threads 1');
    expect(regressed.text).toMatch(/^::error file=counter\.mjs,line=\d\d,/m);
  });

  test('a search that can verify nothing says so', async () => {
    expect(await interleaved('only reads')).toMatchObject({
      code: 2,
      text: expect.stringContaining('only read'),
    });
    expect((await interleaved('no reads', 1)).text).toContain('no database shows the effect of POST /count');
  });

  test('no trial is spent on delaying a synchronous call', async () => {
    const { text } = await interleaved('synchronous', 4);
    expect(text).toMatch(/: [1-9]\d* interleavings/);
    expect(text).not.toContain('did not count');
  });

  test('a large request is a blind spot, and a deeply nested response is compared', async () => {
    const { code, text } = await interleaved('limits', 1);
    expect([code, text]).toEqual([
      0,
      expect.stringContaining('cannot send POST /upload, whose body exceeds the limit of 4 MB'),
    ]);
  });

  test('a file that is named like a log is data if the service reads it', async () => {
    const { findings, text } = await interleaved('in a log', 1);
    expect(findings).toEqual(['race: POST /count twice']);
    expect(text).toContain('api.files/count.log[].content is 1 instead of 2');
  });

  test('a delayed job of the thread pool shows a race in memory', async () => {
    expect((await interleaved('hashing', 1)).findings).toEqual(['race: POST / twice']);
  });

  test('a retry after a long backoff is seen, although the state matches before it', async () => {
    const { findings, text } = await interleaved('late duplicate', 9);
    expect(findings).toEqual(['half-done: POST /, after changing requests.payments']);
    expect(text).toContain('requests.payments[] also has');
  });

  test('a POST that may be a query gives only a possible violation', async () => {
    const { code, text } = await interleaved('quote', 3);
    expect([code, text]).toEqual([2, expect.stringContaining('only POST requests to payments differ')]);
  });

  test('a mock in the process of the test may call back', async () => {
    const { code, text } = await interleaved('callback', 6);
    expect([code, text]).toEqual([0, expect.stringContaining('tried 1 of 2 operations')]);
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

  test.for(['correct suite', 'traced runner'])(
    'outlast the timeouts and the clean-up of a %s',
    async (name, { skip }) => {
      skip(name === 'traced runner' && !TRACING.isMet());
      const { code, text } = await search(name);
      expect([code, text]).toEqual([0, expect.stringContaining('tried 1 of 2 operations')]);
      expect(text).not.toContain('went on');
    },
  );

  test('are operations whose trials replay, although a test of the suite fails', async () => {
    const { findings, runs } = await search('failing suite', 1);
    expect(findings[0]).toBe('race: POST /count twice');
    expect(findings.length).toBeGreaterThan(1);
    expect((await momus('replay', runs[0]!, ...store())).out).toContain('✓ the same run');
  });

  test('are searched if the failure of the suite is the only finding', async () => {
    const file = join(temporary('project'), 'commands.test.mjs');
    const { code, out } = await momus(
      'test',
      file,
      '-t',
      'only failure',
      '--threads',
      '1',
      '--no-report',
      ...store(),
    );
    expect([code, out]).toEqual([1, expect.stringContaining('tried 1 of 2 operations')]);
  });

  test('give no verdict if their client gives up during a trial', async () => {
    const { code, text } = await search('impatient suite');
    expect([code, text]).toEqual([2, expect.stringContaining('the suite went on during a trial')]);
  });

  test.runIf(TRACING.isMet() && PYTHON.isMet())(
    'may come from Python with a timeout, and reach a traced program that is delayed at its disk calls',
    async () => {
      const { findings, text } = await search('python', 1);
      expect(findings).toEqual(['race: POST /count twice']);
      expect(text).toMatch(/counter\.py:15\s+file\.write_text/);
    },
  );

  test('are named in a pass if they are not searched, as are files that are not compared', async () => {
    const { text } = await search('embedded', 1);
    expect(text).toContain('did not try POST /cleanup, which looks like a reset');
    expect(text).toContain('did not try the requests to api');
    expect(text).toContain('the files of a service on ci');
  });

  test('are missed with a reason if there is no socket, or if they are encrypted', async () => {
    expect(await search('no socket')).toMatchObject({
      code: 2,
      text: expect.stringContaining("such as Django's"),
    });
    expect((await search('encrypted', 1)).text).toContain(
      'cannot send the requests that ci sends to api:80 over TLS',
    );
  });
});

describe.runIf(TRACING.isMet() && REDIS.isMet())('Redis', LONG, () => {
  test('a recorded step that reads and then writes on a shared connection races with itself', async () => {
    const { findings, text } = await interleaved('racy steps', 1);
    expect(findings).toEqual(['race: add twice']);
    expect(text).toContain('redis.n[].value');
  });

  test('a database that is first used after the test has ended is compared with its initial contents', async () => {
    const { findings, text } = await interleaved('deferred', 5);
    expect(findings).toContain('half-done: POST /count');
    expect(text).toContain('redis.jobs');
    expect([...findings, text].join()).not.toContain('redis.plan');
  });

  test('an atomic increment passes', async () => {
    expect(await interleaved('atomic steps', 3)).toMatchObject({ code: 0, findings: [] });
  });
});

describe.runIf(TRACING.isMet() && POSTGRES.isMet())('a shop on PostgreSQL', LONG, () => {
  const shop = (name: string, limit: number) =>
    tested(join(temporary('project'), 'shop.test.mjs'), name, `--interleave=${limit}`);

  test('a double payment and half-done requests are found', async () => {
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

  test('transactions and an outbox with idempotency keys pass', async () => {
    const { code, text } = await shop('fixed', 8);
    expect([code, text]).toEqual([0, expect.stringContaining('the database on db')]);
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
