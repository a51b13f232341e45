// @module-tag slow
import { writeFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { localExecutor } from '../../../src/search/executor/local-executor.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { TRACING } from '../../suite/requirements.ts';

const temporary = temporaryFolder();

/** Returns a function that runs a set beside a busy server. */
function busySystem() {
  const system = temporary('busy.mjs');
  writeFileSync(
    system,
    `const elements = new Set();
    export const system = {
      name: 'busy', about: 'a set beside a busy server', worlds: ['virtual'], slowStart: true,
      assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
      guarantees: { safety: ['linearizable'], liveness: [] },
      serves: { set: ['add', 'read'] },
      deploy: () => ({
        nodes: { default: 1, min: 1, max: 1 },
        startsWithin: 60e9,
        processes: () => [{
          name: 'server',
          // A snapshot needs a boot with many events.
          command: ['bash', '-c', 'echo started; for i in {1..4000}; do : > /dev/null; done; while sleep 0.1; do :; done'],
        }],
        ready: () => new Promise((resolve) => setTimeout(resolve, 500, true)),
        newClient: () => ({
          async open() {},
          async invoke({ f, value }) {
            if (f === 'add' ) elements.add(value);
            return { type: 'ok', value: f === 'add' ? value : [...elements] };
          },
          async close() {},
        }),
      }),
    };`,
  );
  const executor = localExecutor(new RunPool({ threads: 1 }));
  onTestFinished(() => executor.close());
  return async (timeLimit: number, total: number) => {
    const input = { system, seed: 1, timeLimit, rate: 100, nemeses: [] };
    const { spec } = resolveSpec(input, await registryWith(input));
    const stopped: unknown[] = [];
    const costLimit = { total, perSecond: 0.001 };
    const chunk = { testId: 'busy', spec, seeds: [1], untilInvalid: false, skipsSnapshots: true, costLimit };
    const [report] = await executor.perform(chunk, (run) => stopped.push(run));
    expect(stopped).toEqual([]);
    return report!;
  };
}

describe.runIf(TRACING.isMet())('a campaign with a cost limit', () => {
  test('a run that exceeds both parts of its cost limit is unknown', async () => {
    const perform = busySystem();

    const { line, took, cpu, logs } = await perform(1e15, 2_000);
    expect(line).toMatchObject({ valid: 'unknown', kinds: [expect.stringContaining('too costly')] });
    expect(took).toBeGreaterThanOrEqual(2_000);
    expect(cpu).toMatchObject({ runs: 1 });
    expect(Object.values(logs!).join()).toContain('started');
  });
});
