// @module-tag slow
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { symptomsOf } from '../../../../src/findings/symptom.ts';
import { momus } from '../../../cli/momus.ts';
import { GCC, TRACING } from '../../../suite/requirements.ts';
import { keepProjects } from '../../../worlds/node/project.ts';
import { runServers } from '../../../worlds/node/servers/run-servers.ts';
import { compile } from '../../../worlds/traced/behaviours/build.ts';
import { serverProject } from './server-project.ts';

keepProjects();

const CRASH = join(import.meta.dirname, 'crash.c');

function campaign(at: (path: string) => string, settings = '') {
  writeFileSync(
    at('c.yaml'),
    `include: [{ system: ${at('mock.mjs')}, world: virtual, ${settings} }]\nseeds: 1..1\n`,
  );
  return momus('campaign', at('c.yaml'), '--threads', '1', '--store', at('.momus'));
}

describe.runIf(TRACING.isMet())('a stored run of traced servers', () => {
  test('is shrunk by its campaign, and keeps its recipe and its logs', async () => {
    const at = serverProject([
      '[ -e $HOME/lock ] && { echo FATAL: stale lock; rm $HOME/lock; exit 1; }; : >$HOME/lock; exec sleep 99',
    ]);
    const { out, err } = await campaign(at, "timeLimit: 3s, nemeses: ['kill:interval=200ms,duration=100ms']");
    const [, run] = /needs +kill\n +replay +momus replay (\S+-reduced)/.exec(out) ?? [];
    expect(run, out + err).toBeDefined();
    const read = (path: string) => readFileSync(at(`.momus/runs/${path}`), 'utf8');
    const { faults, operations } = parse(read(`${run}/spec.yaml`)).script;
    expect(faults.length + operations.length).toBeLessThanOrEqual(2);
    expect(read(`${run}/recipe.yaml`)).toBe(read('mock-1/spec.yaml'));
    expect(read(`${run}/logs/n1/mock.log`)).toContain('stale lock');
  });

  test('names the changed, missing and new files if its replay differs', async () => {
    const at = serverProject(['for f in *.txt; do read code <$f; done; sleep 0.3; exit $code']);
    for (const name of ['a.txt', 'b.txt']) writeFileSync(at(name), '1\n');
    await momus('test', at('mock.mjs'), '--nemesis', 'none', '--seed', '1', '--store', at('.momus'));
    rmSync(at('b.txt'));
    for (const name of ['a.txt', 'c.txt']) writeFileSync(at(name), '2\n');
    const { out, err } = await momus('replay', 'mock-1', '--runs', '0', '--store', at('.momus'));
    expect(out, err).toMatch(
      /the same run: a.txt has changed: [^;]+; b.txt is missing; c.txt is new: [^;]+$/m,
    );
  });
});

describe.runIf(TRACING.isMet() && GCC.isMet() && process.arch === 'x64')(
  'a crash without a message',
  { tags: ['needs-x64'] },
  () => {
    async function symptoms(scripts: readonly string[], flags: readonly string[] = []) {
      const at = serverProject(scripts);
      compile(CRASH, at('crash'), ['-w', ...flags]);
      const { outcome } = await runServers(at('mock.mjs'), '', {
        world: 'virtual',
        timeLimit: 6e8,
        settle: 0,
      });
      return symptomsOf(outcome)
        .map(({ key }) => key.replace(/^crashed mock:? (was ended by )?/, ''))
        .sort();
    }
    const direct = (...modes: string[]) => modes.map((mode) => `exec ./crash ${mode}`);

    test('is named by its signal and its top frames', async () => {
      const modes = direct('store', 'measure', 'notify', 'check', 'recurse', 'guarded', 'message');
      expect(await symptoms([...modes, './crash store; exit $?', './crash verify; sleep 99'])).toEqual([
        'FATAL: no checkpoint',
        'SIGABRT in check < main',
        'SIGABRT in guarded < main',
        'SIGSEGV in measure < main',
        'SIGSEGV in notify < main',
        'SIGSEGV in recurse',
        'SIGSEGV in store < main',
        'a child process was ended by SIGABRT in verify < main',
      ]);
    });
  },
);
