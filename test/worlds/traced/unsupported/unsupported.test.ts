// @module-tag slow
// @module-tag traced
import { beforeAll, describe, expect, test } from 'vitest';
import type { RunRecord } from '../../../../src/report/record/record.ts';
import { whyNoVirtualTime } from '../../../../src/worlds/traced/support.ts';
import { inProject } from '../../../cli/in-project.ts';
import { keepThreads } from '../../../cli/keep-threads.ts';
import { projectWith } from '../../hosts/project-with.ts';
import { keepProjects } from '../../node/project.ts';
import { build, canBuild } from '../behaviours/build.ts';

keepProjects();
keepThreads();

const canRun = (await whyNoVirtualTime()) === undefined && canBuild;

const run = (steps: string) =>
  `await host('a').run('./features', { args: ${JSON.stringify(steps.split(' '))} });`;
const start = (steps: string, host = 'a') => run(steps).replace('run', 'start').replace("'a'", `'${host}'`);
const shell = (script: string) => `await host('a').run('sh', { args: ['-c', ${JSON.stringify(script)}] });`;

const LONG_SLEEP = 'sleep sleep sleep sleep';

/** Tests that end in `unknown`, with the feature that the reason names. */
const UNKNOWN: Readonly<Record<string, readonly [body: string, feature: string]>> = {
  'a command that reports the error': [run('msgget perror fail'), 'msgget'],
  'a command that exits silently': [run('msgget fail'), 'msgget'],
  'a command that aborts': [run('msgget complain abort'), 'msgget'],
  'a slow shutdown after the error message': [run('msgget work perror sleep fail'), 'msgget'],
  'a socket family': [run('vsock perror fail'), 'socket family 40'],
  'a device': [run('terminal perror fail'), 'the device /dev/ptmx'],
  'a call that most programs do without': [run('openat2 work perror fail'), 'openat2'],
  'a security attribute': [run('xattr fail'), 'setxattr'],
  'a child of a shell': [shell('./features msgget perror fail && echo done'), 'msgget'],
  'a server at its start': [start('msgget perror fail'), 'msgget'],
  'a server at its first request': [
    `${start('listen accept msgget abort')} await fetch('http://a/');`,
    'msgget',
  ],
  'a command that gives up after a retry': [run(`msgget ${LONG_SLEEP} msgget perror fail`), 'msgget'],
  'a program that survived another refusal': [`${run('vsock')} ${run('msgget fail')}`, 'msgget'],
  'a command whose failure the test catches': [`try { ${run('msgget fail')} } catch {}`, 'msgget'],
};

/** Real failures, which a tolerated feature must not excuse. */
const INVALID: Readonly<Record<string, string>> = {
  'a failure long after': run('msgget sleep fail'),
  'a failure after more work': run('msgget work abort'),
  'a failure with a message of its own': run('msgget perror sleep complain fail'),
  'a crash long after the warning': run('msgget perror sleep abort'),
  'a crash at the first request': `${start('msgget perror listen accept abort')} await fetch('http://a/');`,
  'a failure after a probe': run('openat2 work complain fail'),
  'a failure without any unsupported call': run('fail'),
  'another child of the shell': shell('./features msgget fail; ./features fail; exit $?'),
  'a crash of another program': `${start('listen accept abort', 'b')} try { ${run('msgget fail')} } catch {}
    await fetch('http://b/').catch(() => {}); await sleep(100);`,
  'a refusal that an earlier command survived': `${run('msgget')} ${run('msgget complain fail')}`,
  'a refusal that another host survived': `${start('msgget perror listen accept', 'b')} ${run('msgget perror fail')}`,
  'a refusal that the process survived long before': run(`msgget ${LONG_SLEEP} msgget complain fail`),
  'an invariant that failed before': `always(false, 'it holds'); ${run('msgget fail')}`,
};

const DIED_OF_MSGGET =
  'server on n1 ended because msgget is not supported in virtual time; try --world linux. Its own message: cannot go on: Function not implemented';

const PASSING = {
  single: run('work'),
  threads: run('thread'),
  tolerates: run('msgget vsock openat2'),
};

const INSPECT = "import { Session } from 'node:inspector'; const use = () => new Session().connect();";
const NODE_PROGRAMS = {
  'uncaught.mjs': `${INSPECT} use();`,
  'caught.mjs': `${INSPECT} try { use(); } catch (error) { console.error(error); process.exit(1); }`,
  'parent.mjs': `import { fork } from 'node:child_process';
    fork(new URL('uncaught.mjs', import.meta.url).pathname).on('exit', (code) => process.exit(code));`,
  'throws-later.mjs': `${INSPECT} try { use(); } catch (error) { console.error(error); } setTimeout(() => null.x, 1);`,
  'exits-later.mjs': `${INSPECT} try { use(); } catch {} setTimeout(() => process.exit(1), 500);`,
};

function testFile(tests: Readonly<Record<string, string>>): string {
  const declared = Object.entries(tests).map(
    ([name, body]) => `test(${JSON.stringify(name)}, async ({ host, sleep, always }) => { ${body} });`,
  );
  return ["import { test } from 'momus/test';", ...declared].join('\n');
}

/** A system of one server, whose clients succeed without it. */
const system = (command: string, ready: boolean | string, fields = '') => `
const here = (file) => new URL(file, import.meta.url).pathname;
export const system = {
  name: 'one', about: 'one server',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { set: ['add', 'read'] },
  deploy() {
    const added = [];
    const invoke = async ({ f, value }) => ({ type: 'ok', value: f === 'read' ? [...added] : (added.push(value), value) });
    return {
      nodes: { default: 1, min: 1, max: 1 }, startsWithin: 5e9,
      processes: (node) => [{ name: 'server', command: ${command} }],
      ready: async (node, cluster) => ${ready}, ${fields}
      newClient: () => ({ async open() {}, invoke, async close() {} }),
    };
  },
};`;
const features = (steps: string) => `[here('features'), ...'${steps}'.split(' ')]`;

/** A server that survives a refused call and a routine probe. */
const SURVIVOR = features('msgget openat2 listen accept');
const failingBootstrap = (step: string) =>
  `async bootstrap(cluster) { await cluster.start('n1'); await new Promise((done) => setTimeout(done, 500)); ${step} },`;

describe.runIf(canRun)('features that Momus does not support', () => {
  let folder = '';
  beforeAll(() => {
    const programs = Object.keys(NODE_PROGRAMS).map((file) => [file, `await host('a').run('./${file}');`]);
    folder = projectWith([], {
      ...NODE_PROGRAMS,
      'unknown.test.mjs': testFile(
        Object.fromEntries(Object.entries(UNKNOWN).map(([name, [body]]) => [name, body])),
      ),
      'invalid.test.mjs': testFile(INVALID),
      'passing.test.mjs': testFile(PASSING),
      'node.test.mjs': testFile({
        ...Object.fromEntries(programs),
        itself: "new (await import('node:inspector')).Session().connect();",
        survived: "for (const code of '01') await host('h' + code).run('./probes.mjs', { args: [code] });",
      }),
      'probes.mjs': `${INSPECT} try { use(); } catch {} process.exit(Number(process.argv[2]));`,
      'dies-at-start.mjs': system(features('msgget perror fail'), false),
      'dies-later.mjs': system(features('listen sleep msgget perror fail'), true),
      'crashes.mjs': system(features('msgget listen sleep complain abort'), true),
      'rejects-its-data.mjs': system(
        "[here('features'), 'msgget', 'once', node.data + '/log', 'listen', 'accept']",
        true,
      ),
      'failed-command.mjs': system(SURVIVOR, true, failingBootstrap("await cluster.run('n1', ['false']);")),
      'node-at-start.mjs': system("[process.execPath, here('uncaught.mjs')]", false),
    });
    build('features', folder, import.meta.dirname);
  });

  /** The records that `momus test --json` prints, and its exit code. */
  async function momusTest(...args: string[]): Promise<{ records: RunRecord[]; code: number }> {
    const { code, out } = await inProject(folder, 'test', ...args, '--json');
    const lines = out.split('\n').filter((line) => line !== '');
    return {
      records: lines.map((line) => JSON.parse(line)).filter(({ checks }) => checks !== undefined),
      code,
    };
  }
  const specTest = (file: string, world = 'virtual') =>
    momusTest(
      `./${file}`,
      ...`--world ${world} --nemesis none --time-limit 1s --settle 0s --rate 20`.split(' '),
    );
  const reasonOf = (record?: RunRecord) =>
    record?.checks.find(({ checker }) => checker === 'crashes')?.reason;
  const blindSpotsOf = (record?: RunRecord) => record?.checks.flatMap(({ vacuous }) => vacuous);

  test('a program that dies of one gives unknown', async () => {
    const { records, code } = await momusTest('unknown.test.mjs');
    for (const [i, [name, [, feature]]] of Object.entries(UNKNOWN).entries()) {
      expect.soft(records[i]?.valid, name).toBe('unknown');
      expect
        .soft(reasonOf(records[i]), name)
        .toContain(`ended because ${feature} is not supported in virtual time`);
    }
    expect(code).toBe(2);
  });

  test('one that was tolerated excuses no failure', async () => {
    const { records } = await momusTest('invalid.test.mjs');
    for (const [i, name] of Object.keys(INVALID).entries()) expect.soft(records[i]?.valid, name).toBe(false);
  });

  test('the same holds for Node.js APIs in the simulator', async () => {
    const { records } = await momusTest('node.test.mjs', '--world', 'sim');
    expect(records.map(({ valid }) => valid)).toEqual([
      'unknown',
      'unknown',
      'unknown',
      false,
      false,
      'unknown',
      false,
    ]);
    for (const record of records.slice(0, 3)) expect(reasonOf(record)).toContain('node:inspector');
  });

  test.each([
    ['dies-at-start.mjs', 'virtual', DIED_OF_MSGGET],
    ['dies-later.mjs', 'virtual', DIED_OF_MSGGET],
    ['node-at-start.mjs', 'sim', "node:inspector can't be used in a simulation"],
  ])('a spec test gives unknown: %s', async (file, world, reason) => {
    const { records, code } = await specTest(file, world);
    expect(reasonOf(records[0])).toContain(reason);
    expect(code).toBe(2);
  });

  test('a failure names the refusals that the server has survived: failed-command.mjs', async () => {
    const { text } = await inProject(
      folder,
      'test',
      `./failed-command.mjs`,
      '--world',
      'virtual',
      '--nemesis',
      'none',
    );
    expect(text).toContain('this command ended with code 1 on n1 (where Momus had refused msgget): false');
    expect(text).not.toContain('openat2');
  });

  test('a server of a spec test that crashes later is a violation', async () => {
    const { records, code } = await specTest('crashes.mjs');
    expect(records[0]?.crashes[0]?.error).toMatch(
      /server was ended by SIGABRT in [^:]+: it last printed: the balance is wrong/,
    );
    expect(code).toBe(1);
  });

  test('a restart that fails after a survived probe is a crash with its own message', async () => {
    const flags = '--world virtual --nemesis kill:interval=300ms,duration=100ms --time-limit 1s --settle 0s';
    const { records, code } = await momusTest('./rejects-its-data.mjs', ...flags.split(' '));
    expect(records[0]?.crashes[0]?.error).toBe('server: error: the log is damaged');
    expect(code).toBe(1);
  });

  test('a pass lists them as blind spots, and notes threads that were not preempted', async () => {
    const { records, code } = await momusTest('passing.test.mjs');
    expect(records.map(blindSpotsOf)).toEqual([
      [],
      [],
      [
        expect.stringMatching(/^features tried to use msgget, which is not supported/),
        expect.stringMatching(/^features tried to use socket family 40, which is not supported/),
      ],
    ]);
    expect(records[1]!.limits).toEqual([
      expect.stringMatching(/^threads of features switched only at system/),
    ]);
    expect(code).toBe(0);
  });
});
