// @module-tag slow
// @module-tag traced
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { judge } from '../../../src/run/judging/judge.ts';
import { performTest } from '../../../src/run/perform/perform-test.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';
import { keepProjects } from '../../worlds/node/project.ts';

keepProjects();

const MODULE = `export const system = {
  name: 'pair',
  about: 'two processes that print their names, and exit if a child fails',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { echo: ['echo'] },
  worlds: ['virtual'],
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 1e9,
    defaults: { rate: 2, timeLimit: 7e9, settle: 0 },
    processes: () => ['a', 'b'].map((name) => ({ name, command: ['sh', '-c', 'while sleep 0.7; do echo $0; done', name] })),
    ready: async () => true,
    newClient: () => ({ async open() {}, invoke: async () => ({ type: 'ok' }), async close() {} }),
  }),
};`;

test.runIf((await whyNoVirtualTime()) === undefined)(
  'a fault of one process spares the rest of its node',
  async () => {
    const system = join(projectWith([], { 'pair.mjs': MODULE }), 'pair.mjs');
    const node = 'n1';
    const faults: ScriptedFault[] = [
      { at: SECOND, kind: 'process/pause-one', node, process: 'a' },
      { at: 2 * SECOND, kind: 'process/restore', node },
      { at: 3 * SECOND, kind: 'process/kill-one', node, process: 'b' },
      { at: 5 * SECOND, kind: 'process/restore', node },
      { at: 5 * SECOND, kind: 'process/start', node },
      { at: 6 * SECOND, kind: 'process/kill-one', node, process: 'a', child: 0 },
    ];
    const resolved = resolveSpec(
      { system, seed: 1, nemeses: [], script: { faults } },
      await registryWith({ system }),
    );
    const printed = Array.from({ length: 6 }, () => new Set<string>());
    const performed = await performTest(resolved, {
      onHappening(event) {
        if (event.what === 'console') printed[Math.floor(event.time / SECOND)]?.add(event.text.trim());
      },
    });
    expect(printed.map((names) => [...names].sort().join(''))).toEqual(['ab', 'b', 'ab', 'a', 'a', 'ab']);
    const crashes = judge(resolved, performed).verdicts.find(({ checker }) => checker === 'crashes');
    expect(crashes?.counts).toMatchObject({ crashed: 0, expected: 1 });
  },
);

const EXITS_LATER = 'sleep 99 || sleep 1; : > gone; exit 1';

test.runIf((await whyNoVirtualTime()) === undefined).each([
  ['a pause delays the exit', 'sleep 99', 0],
  ['a sibling aborts after the excused exit', 'until rm gone 2>&-; do sleep 0.2; done; kill -ABRT $$', 1],
])('after the kill of a child, %s', async (_, sibling, crashed) => {
  const scripts = JSON.stringify({ a: EXITS_LATER, b: sibling });
  const module = MODULE.replace(/'while sleep.*?'/, () => `${scripts}[name]`);
  const system = join(projectWith([], { 'pair.mjs': module }), 'pair.mjs');
  const node = 'n1';
  const faults: ScriptedFault[] = [
    { at: SECOND, kind: 'process/kill-one', node, process: 'a', child: 0 },
    { at: 1.25 * SECOND, kind: 'process/restore', node },
    { at: 1.5 * SECOND, kind: 'process/pause', node },
    { at: 9 * SECOND, kind: 'process/resume', node },
  ];
  const input = { system, seed: 1, nemeses: [], timeLimit: 12 * SECOND, script: { faults } };
  const resolved = resolveSpec(input, await registryWith({ system }));
  const { verdicts } = judge(resolved, await performTest(resolved));
  expect(verdicts.find(({ checker }) => checker === 'crashes')?.counts).toMatchObject({
    crashed,
    expected: 1,
  });
});
