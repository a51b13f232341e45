// @module-tag slow
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ProgramCoverage } from '../../../../src/core/code-coverage/report.ts';
import { readCoverage } from '../../../../src/store/coverage-file.ts';
import { compiled } from '../../../cli/compiled.ts';
import { momus } from '../../../cli/momus.ts';
import { GCC, TRACING } from '../../../suite/requirements.ts';
import { keepProjects, project } from '../../../worlds/node/project.ts';
import { NO_REDIS, startRedis } from '../redis-server.ts';

keepProjects();

const SOURCE = readFileSync(join(import.meta.dirname, 'server.c'), 'utf8');

const ALWAYS = ['after_start', 'in_killed_child', 'in_thread', 'main', 'on_own_trap', 'work'];

function serverProject({ command = "[import.meta.dirname + '/build/kv']", fields = '' } = {}) {
  const directory = project({
    'package.json': '{}',
    'kv.mjs': `export const system = {
  name: 'kv',
  about: 'runs a small program',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { echo: ['echo'] },
  worlds: ['virtual'],
  ${fields}
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    defaults: { rate: 5, concurrency: 1, timeLimit: 2e9, settle: 0 },
    processes: () => [{ name: 'kv', command: ${command}, folder: import.meta.dirname }],
    ready: async () => true,
    newClient: () => ({ async open() {}, invoke: async ({ value }) => ({ type: 'ok', value }), async close() {} }),
  }),
};`,
  });
  const at = (path: string) => join(directory, path);
  const store = ['--store', at('.momus'), '--no-report'];
  const report = (place = 'campaigns/kv.mjs') => readCoverage(at(`.momus/${place}`))!;
  build(directory);
  return {
    at,
    store,
    report,
    campaign: (...flags: string[]) => momus('campaign', at('kv.mjs'), ...store, ...flags),
  };
}

function build(directory: string, source = SOURCE, ...flags: string[]) {
  mkdirSync(join(directory, 'build'), { recursive: true });
  writeFileSync(join(directory, 'server.c'), source);
  execFileSync('gcc', ['-w', '-g', 'server.c', '-o', 'build/kv', ...flags], { cwd: directory });
}

const ran = (program?: ProgramCoverage) =>
  program!.functions.flatMap(({ name, hasRun }) => (hasRun ? name : [])).sort();

describe.runIf(TRACING.isMet() && GCC.isMet())('code coverage', () => {
  test('counts threads, killed children and restarts, and changes no fingerprint', async () => {
    const { at, store, report } = serverProject();
    const run = async (...flags: string[]) => {
      const nemesis = ['--nemesis', 'kill:interval=500ms,duration=100ms'];
      const { out } = await momus(
        'test',
        at('kv.mjs'),
        ...nemesis,
        '--seed',
        '1',
        '--json',
        ...store,
        ...flags,
      );
      return /"fingerprint":"(\w+)"/.exec(out)![1];
    };
    expect(await run('--coverage')).toBe(await run());
    expect(report('coverage').programs.map(ran)).toEqual([['after_restart', ...ALWAYS]]);
  });

  test('adds up over nights, threads and snapshots, except in functions that a new build has changed', async () => {
    const { at, store, report, campaign } = serverProject({ fields: 'slowStart: true,' });
    writeFileSync(at('request'), '');
    await campaign('--budget', '1h', '--seeds', '2', '--threads', '2');
    expect(ran(report().programs[0])).toEqual(expect.arrayContaining([...ALWAYS, 'changed_on_request']));

    const { run } = report().programs[0]!.functions.find(({ name }) => name === 'on_request')!;
    await momus('replay', run!, '--coverage', '--runs', '0', ...store.slice(0, 2));
    expect(ran(report('coverage').programs[0])).toContain('on_request');

    rmSync(at('request'));
    build(at('.'), `// All lines move.\n${SOURCE.replace('release 2', 'release 3')}`);
    await campaign('--budget', '1h', '--seeds', '1', '--threads', '1');
    expect(report().earlierCampaigns).toBe(1);
    expect(ran(report().programs[0])).toContain('on_request');
    expect(ran(report().programs[0])).not.toContain('changed_on_request');
  });

  test('counts the previous release separately', async () => {
    const { at, report, campaign } = serverProject();
    build(at('old'), SOURCE.replace('release 2', 'release 1'));
    await campaign('--seeds', '3', '--threads', '1', '--upgrade-from', at('old'));
    const { programs } = report(`campaigns/${readdirSync(at('.momus/campaigns'))[0]}`);
    expect(
      programs.map((program) => [program.isPrevious ?? false, ran(program).includes('main')]).sort(),
    ).toEqual([
      [false, true],
      [true, true],
    ]);
  });

  test('comes from the workers of a queue', async ({ skip }) => {
    if (NO_REDIS !== undefined) return skip(NO_REDIS);
    const { at, report, campaign } = serverProject();
    const redis = await startRedis(at('.'));
    const worker = compiled('worker', '--queue', redis.url, '--threads', '1', '--systems', at('.'));
    try {
      await campaign('--seeds', '1', '--queue', redis.url);
    } finally {
      worker.kill('SIGTERM');
      await worker;
      await redis.stop();
    }
    expect(ran(report().programs[0])).toEqual(expect.arrayContaining(ALWAYS));
  });

  test('is given up for a server that checks its own code', async () => {
    const { report, campaign } = serverProject({
      command: "[import.meta.dirname + '/build/kv', 'self-test']",
    });
    const { out } = await campaign('--seeds', '2', '--threads', '1');
    expect(out).toContain('2 valid');
    expect(report()).toMatchObject({ programs: [], unmeasured: [{ reason: 'reads its code' }] });
  });

  test('says why a stripped program has none', async () => {
    const { at, store, report } = serverProject();
    build(at('.'), SOURCE, '-s');
    await momus('test', at('kv.mjs'), '--nemesis', 'none', '--coverage', ...store);
    expect(report('coverage')).toEqual({ programs: [], unmeasured: [{ name: 'kv', reason: 'no symbols' }] });
  });
});
