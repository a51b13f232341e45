// @module-tag slow

import { expect, test } from 'vitest';
import { groupsOf } from '../../../histories/group-events.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { faultEntries } from '../../../src/report/cluster-timeline/context.ts';
import { judge } from '../../../src/run/judging/judge.ts';
import { performTest } from '../../../src/run/perform/perform-test.ts';
import { layered } from './layered.ts';

async function run(bug: string, ...faults: ScriptedFault[]) {
  const { system, registry } = await layered();
  const resolved = resolveSpec(
    { system, seed: 1, systemParameters: { bug }, nemeses: [], script: { faults } },
    registry,
  );
  const performed = await performTest(resolved);
  const outcome = judge(resolved, performed);
  return {
    ...outcome,
    history: performed.history,
    messages: outcome.verdicts.flatMap(({ anomalies }) => anomalies.map(({ message }) => message)),
  };
}

const kill = (node: string, forever = false): ScriptedFault => ({
  at: SECOND,
  kind: 'process/kill',
  node,
  forever,
});

test('roles start in order, and agreement and membership belong to a group', async () => {
  const { valid, counts, history } = await run(
    '',
    { at: SECOND, kind: 'members/leave', node: 'store2-1' },
    kill('monitor1'),
  );
  expect(valid).toBe(true);
  expect(counts).toMatchObject({ membershipChanges: 2, 'role:monitor': 1, 'role:gateway': 0 });
  expect(history.fCode('members/refused')).toBe(-1);
});

test('the nodes of one group must agree', async () => {
  expect((await run('disagree', kill('store2-2'))).messages).toEqual([
    expect.stringContaining('"ownership"'),
  ]);
});

test('a node without clients must recover, even after a tolerated loss', async () => {
  const { messages } = await run('unready', kill('store1-1', true), kill('store2-2'));
  expect(messages).toEqual([expect.stringMatching(/^store2-2 .* did not become ready/)]);
});

test('the crash of a dependency is reported as such', async () => {
  expect((await run('crash', kill('monitor1'))).messages).toEqual([
    expect.stringMatching(/^The dependency monitor.*bad state/),
  ]);
});

test('the history records the groups, and a timeline names them', async () => {
  const grudge = { clients: ['gateway1'], gateway1: ['store1-1', 'store1-2'] };
  const { history } = await run('', { at: SECOND, kind: 'network/cut', grudge, mode: 'drop' });
  expect(groupsOf(history).map(({ name }) => name)).toEqual(['monitor', 'store1', 'store2', 'gateway']);
  expect(faultEntries(history, [], 2 * SECOND, 6)[0]!.text).toContain('store1 (all) → gateway1');
});
