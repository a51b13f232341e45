// @module-tag slow
// @module-tag serial
// @module-tag needs-tun
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { leases } from '../../../../src/worlds/local/lease.ts';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import { ROOT } from '../../../source-files.ts';
import { count, REAL, realRun } from '../real-run.ts';

const unsupported = whyNoLinuxWorld();
const why = unsupported ?? 'as root';

const folder = mkdtempSync(join(ROOT, 'node_modules/.momus-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A register on one node that takes its context apart, and forgets what it is told when `forgetful`. */
function ownSystem(): string {
  const file = join(folder, 'own.mjs');
  const text = `
export const system = {
  name: 'own',
  about: 'a register on its first node',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  bugs: { forgetful: { about: 'writes nothing to its disk', workload: 'register', nemeses: ['kill'] } },
  deploy: ({ bugs }) => ({
    nodes: { default: 1, min: 1, max: 1 },
    program({ disk, reply }) {
      const values = JSON.parse(disk.read('values') ?? '{}');
      return {
        onMessage() {},
        async onRequest(request, { f, key, value }) {
          if (f === 'write') {
            values[key] = value;
            if (!bugs.has('forgetful')) disk.write('values', JSON.stringify(values));
          }
          await null;
          reply(request, f === 'write' ? value : values[key] ?? null);
        },
      };
    },
    client({ request, nodes: [node] }) {
      return {
        async open() {},
        invoke: async (operation) => {
          try {
            return { type: 'ok', value: await request(node, operation) };
          } catch ({ code }) {
            return { type: code === 'refused' || operation.f === 'read' ? 'fail' : 'info', error: code };
          }
        },
        async close() {},
      };
    },
  }),
};`;
  writeFileSync(file, text);
  return file;
}

test('a system of node programs in a file lives in the simulator unless it is told otherwise', async () => {
  const { outcome } = await realRun(ownSystem(), 'kill:interval=300ms,duration=300ms', {
    world: 'auto',
    timeLimit: 4e9,
  });
  expect(outcome.spec.world).toBe('sim');
  expect(outcome.valid).toBe(true);
  expect(outcome.counts).toMatchObject({ crashes: 0 });
  expect(outcome.counts.ok).toBeGreaterThan(50);
});

describe.skipIf(unsupported !== undefined)(`node programs as processes (${why})`, () => {
  test('raft keeps its promise under partition and kill, and tells of its leaders', REAL, async () => {
    // Each start of a node compiles it.
    const pace = 'interval=1s,duration=500ms';
    const { outcome, events } = await realRun(
      'raft',
      `partition:kinds=leader,${pace},kill:targets=one,${pace}`,
      {
        world: 'linux',
        nodes: 3,
        enough: (soFar) =>
          count(soFar, { f: 'network/cut', type: 'info' }) > 0 &&
          count(soFar, { f: 'process/start', type: 'info' }) > 0 &&
          count(soFar, { type: 'ok' }) > 50,
      },
    );
    expect(outcome.valid).toBe(true);
    expect(count(events, { type: 'ok' })).toBeGreaterThan(50);
    expect(outcome.counts.exits).toBe(0);
    const traced = events.filter(({ f }) => f === 'node/trace').map(({ value }) => value);
    expect(traced).toContainEqual(expect.objectContaining({ role: 'leader' }));
    expect(leases().filter(({ controller }) => controller.pid === process.pid)).toEqual([]);
  });
});
