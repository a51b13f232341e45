import { expect, test } from 'vitest';
import type { Fault } from '../../src/core/faults/fault.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';
import { generatorOf, nodeIds, schedule, type TimedFault, together } from './schedule.ts';

const nodeOf = (fault: Fault | undefined) => (fault !== undefined && 'node' in fault ? fault.node : '');

/** The nodes that are up after these faults. */
function nodesUp(faults: readonly TimedFault[], nodes: number): string[] {
  const up = new Set(nodeIds(nodes));
  for (const { fault } of faults) {
    if (fault.kind === 'process/kill') up.delete(fault.node);
    if (fault.kind === 'process/start') up.add(fault.node);
  }
  return [...up];
}

test('all other nodes restart while the lagging node is paused', () => {
  const given = { kinds: 'pause', restart: 1, interruptions: 'none' };
  const faults = schedule('lag', { nodes: 3, given }).map(({ fault }) => fault);
  const [paused, ...rest] = faults.slice(0, 6);
  const others = nodeIds(3).filter((node) => node !== nodeOf(paused));
  expect(paused?.kind).toBe('process/pause');
  expect(rest).toEqual([
    ...others.map((node) => ({ kind: 'process/kill', node })),
    ...others.map((node) => ({ kind: 'process/start', node })),
    { kind: 'process/resume', node: nodeOf(paused) },
  ]);
});

test.each([3, 5])('rotate: two majorities of %i nodes share only the lagging node', (nodes) => {
  for (let seed = 0; seed < 5; seed++) {
    const given = { kinds: 'pause', restart: 0, interruptions: 'rotate' };
    const faults = schedule('lag', { seed, nodes, given });
    const kinds = faults.map(({ fault }) => fault.kind);
    const started = faults[kinds.indexOf('process/start')]!.time;
    const [first = [], second = [], last = []] = [
      faults.slice(0, kinds.indexOf('process/resume')),
      faults.filter(({ time }) => time <= started),
      faults.slice(0, kinds.indexOf('process/pause', 1)),
    ].map((some) => nodesUp(some, nodes));
    expect([first.length, second.length, last.length]).toEqual([(nodes + 1) / 2, (nodes + 1) / 2, nodes]);
    expect(first.filter((node) => second.includes(node))).toEqual([nodeOf(faults[0]?.fault)]);
  }
});

test('maintenance waits for a sync or a rename of the lagging node, which then restarts', () => {
  const given = { kinds: 'pause', restart: 0, interruptions: 'maintenance' };
  const faults = schedule('lag', { given }).map(({ fault }) => fault);
  const episode = faults.slice(0, 8);
  expect(episode.map(({ kind }) => kind).join(' ')).toBe(
    'process/pause process/resume disk/slow maintenance/run maintenance/run disk/heal process/kill process/start',
  );
  expect(new Set(episode.map(nodeOf)).size).toBe(1);
  expect(episode[3]).toMatchObject({ on: expect.stringMatching(/^(after-sync|rename)$/), optional: true });
});

test('in real time, the node has some time to catch up before it is killed', () => {
  const given = { kinds: 'pause', restart: 0, interruptions: 'kill-node' };
  const [, resumed, killed] = schedule('lag', { given, hasEvents: false });
  expect(killed?.fault).toEqual({ kind: 'process/kill', node: nodeOf(resumed?.fault) });
  expect(killed!.time).toBeGreaterThan(resumed!.time);
});

test('beside another nemesis, no node is killed twice', () => {
  for (let seed = 0; seed < 20; seed++) {
    const down = new Set<string>();
    const given = { interval: '300ms', duration: '500ms' };
    for (const { fault } of together(['lag', 'kill'], { seed, given }, 100e6)) {
      if (fault.kind === 'process/start') down.delete(fault.node);
      if (fault.kind !== 'process/kill') continue;
      expect(down).not.toContain(fault.node);
      down.add(fault.node);
    }
  }
});

test('the node is held back until it has missed enough changes', async () => {
  const parameters = { kinds: 'pause', restart: 0, interruptions: 'none', behind: 10, duration: '1m' };
  const spec = { system: 'raft', workload: 'register', seed: 1, nemeses: [{ name: 'lag', parameters }] };
  const { history } = await runSpec(resolveSpec({ ...spec, timeLimit: 10e9 }, registry));
  const events = Array.from({ length: history.length }, (_, i) => history.op(i));
  const [from, to] = ['process/pause', 'process/resume'].map((kind) =>
    events.findIndex(({ f }) => f === kind),
  );
  const missed = events.slice(from, to).filter(({ type, f }) => type === 'ok' && f !== 'read');
  expect(missed.length).toBeGreaterThanOrEqual(5);
  expect(missed.length).toBeLessThan(25);
});

test('a single node cannot lag', () => {
  expect(() => generatorOf('lag', { nodes: 1 })).toThrow('needs at least 2 nodes and there is 1');
});

test('Raft stays linearizable and available under the defaults', async () => {
  const nemeses = [{ name: 'lag', parameters: {} }];
  const { outcome } = await runSpec(resolveSpec({ system: 'raft', seed: 1, rate: 20, nemeses }, registry));
  expect(outcome.valid).toBe(true);
});
