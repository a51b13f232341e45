// @module-tag slow
// @module-tag serial
// @module-tag needs-tun
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Op } from '../../../../histories/op.ts';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import { ROOT } from '../../../source-files.ts';
import { REAL, realRun } from '../real-run.ts';

const unsupported = whyNoLinuxWorld();

const folder = mkdtempSync(join(ROOT, 'node_modules/.momus-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A system each of whose nodes ends in a way of its own as soon as it runs. */
function ending(name: string, ends: readonly string[]): string {
  const file = join(folder, `${name}.mjs`);
  writeFileSync(
    file,
    `export const system = {
  name: '${name}',
  about: 'ends in every way there is',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({
    nodes: { default: ${ends.length}, min: ${ends.length}, max: ${ends.length} },
    program: (context) => ({
      onStart: () => context.setTimer('end', 1e6),
      onTimer() {
        const ends = { ${ends.map((end, i) => `n${i + 1}: () => ${end}`).join(', ')} };
        return ends[context.id]();
      },
      onMessage() {},
      onRequest() {},
    }),
    client: () => ({ async open() {}, invoke: async () => ({ type: 'info' }), async close() {} }),
  }),
};`,
  );
  return file;
}

/** How each node ended first. */
async function endsOf(file: string, nodes: number, world: 'sim' | 'linux') {
  const isEnd = ({ f }: Op) => ['process/crash', 'process/stop', 'process/exit'].includes(f);
  const first = (events: readonly Op[]) =>
    new Map(
      events
        .filter(isEnd)
        .toReversed()
        .map((end) => [end.node, end]),
    );
  const { events } = await realRun(file, 'none', { world, enough: (soFar) => first(soFar).size === nodes });
  const ends = [...first(events).values()].map(({ f, node, value, error }) => ({ f, node, value, error }));
  return ends.sort((a, b) => String(a.node).localeCompare(String(b.node)));
}

describe.skipIf(unsupported !== undefined)(`node programs that end (${unsupported ?? 'as root'})`, () => {
  test('are reported by their process as by the simulator', REAL, async () => {
    const file = ending('both', [
      'context.nothing.here',
      '(async () => { await null; throw new RangeError("late"); })()',
      'context.stop("the log is damaged")',
    ]);
    const simulated = await endsOf(file, 3, 'sim');
    expect(simulated).toMatchObject([
      { f: 'process/crash', error: expect.stringContaining("reading 'here'") },
      { f: 'process/crash', error: 'RangeError: late' },
      { f: 'process/stop', value: 'the log is damaged' },
    ]);
    const plain = ({ f, node, error }: (typeof simulated)[number]) => ({ f, node, error });
    expect((await endsOf(file, 3, 'linux')).map(plain)).toEqual(simulated.map(plain));
  });

  test('are reported where no handler saw it, too', REAL, async () => {
    const file = ending('own', [
      'setTimeout(() => { throw new Error("in a timer of its own"); }, 1)',
      'void Promise.reject(new Error("nobody waits"))',
      'process.exit(3)',
      'process.kill(process.pid, "SIGKILL")',
    ]);
    expect(await endsOf(file, 4, 'linux')).toMatchObject([
      { f: 'process/crash', error: 'Error: in a timer of its own' },
      { f: 'process/crash', error: 'Error: nobody waits' },
      { f: 'process/crash', error: 'Error: the program called process.exit(3)' },
      { f: 'process/exit', error: 'it printed nothing', value: { process: 'node', signal: 'SIGKILL' } },
    ]);
  });
});
