// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { CostLimit } from '../../../src/run/pool/cost-limit.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { localExecutor } from '../../../src/search/campaign/local-executor.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { TRACING } from '../../suite/requirements.ts';

const temporary = temporaryFolder();

test.runIf(TRACING.isMet())(
  'a run that exceeds both parts of its cost limit is unknown and keeps its logs',
  async () => {
    const system = temporary('busy.mjs');
    writeFileSync(
      system,
      `const elements = [];
      export const system = {
        name: 'busy', about: 'a set beside a busy server', worlds: ['virtual'],
        assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
        guarantees: { safety: ['linearizable'], liveness: [] },
        serves: { set: ['add', 'read'] },
        deploy: () => ({
          nodes: { default: 1, min: 1, max: 1 },
          startsWithin: 1e9,
          processes: () => [{ name: 'server', command: ['sh', '-c', 'echo started; while sleep 0.1; do :; done'] }],
          ready: async () => true,
          newClient: () => ({
            async open() {},
            async invoke({ f, value }) {
              if (f === 'add' && !elements.includes(value)) elements.push(value);
              return { type: 'ok', value: f === 'add' ? value : [...elements] };
            },
            async close() {},
          }),
        }),
      };`,
    );
    const executor = localExecutor(new RunPool({ threads: 1 }));
    onTestFinished(() => executor.close());
    const perform = async (timeLimit: number, costLimit: CostLimit) => {
      const input = { system, seed: 1, timeLimit, rate: 5, nemeses: [] };
      const { spec } = resolveSpec(input, await registryWith(input));
      const stopped: unknown[] = [];
      const chunk = {
        testId: 'busy',
        spec,
        seeds: [1],
        untilInvalid: false,
        skipsSnapshots: true,
        costLimit,
      };
      const reports = await executor.perform(chunk, (run) => stopped.push(run));
      expect(stopped).toEqual([]);
      return reports;
    };
    // The first run also starts the worker process.
    expect(await perform(1e9, { total: 60_000, perSecond: 0 })).toMatchObject([{ line: { valid: true } }]);
    const [costly] = await perform(1e15, { total: 3_000, perSecond: 0.001 });
    expect(costly!.line).toMatchObject({
      valid: 'unknown',
      kinds: [expect.stringContaining('too costly')],
    });
    expect(costly!.took).toBeGreaterThanOrEqual(3_000);
    expect(Object.values(costly!.logs!).join()).toContain('started');
  },
);
