// @module-tag slow
// @module-tag traced
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { POSTGRES, TRACING } from '../../suite/requirements.ts';
import { nightlyUnless } from '../../suite/tags.ts';

const system = join(import.meta.dirname, 'aged-postgres.mjs');

for (const [age, replication] of [
  ['page', 'none'],
  ['wraparound', 'streaming'],
] as const)
  test.runIf(TRACING.isMet() && POSTGRES.isMet())(
    `traffic takes each counter across its ${age} boundary, with replication=${replication}`,
    { timeout: 600_000, ...nightlyUnless(age === 'page') },
    async () => {
      const faults = [
        ...Array.from({ length: 4 }, (_, i) => ({
          at: 3e9 + 5e8 * i,
          kind: 'maintenance/run' as const,
          node: 'n1',
          operation: 'subtransactions',
        })),
        { at: 5.5e9, kind: 'disk/lose-unsynced', node: 'n1', fate: 'lost' },
        { at: 5.6e9, kind: 'process/start', node: 'n1' },
      ] as const;
      const input = {
        system,
        systemParameters: { age, 'age-distance': 10, replication, settings: 'max_prepared_transactions=8' },
        world: 'virtual',
        workload: 'set',
        seed: 1,
        rate: 5,
        concurrency: 2,
        timeLimit: 6e9,
        settle: 0.5e9,
        script: { faults },
      } as const;
      const { history, outcome } = await runSpec(resolveSpec(input, await registryWith({ system })));
      expect(outcome.verdicts.flatMap(({ anomalies }) => anomalies)).toEqual([]);
      expect(outcome.verdicts.find(({ checker }) => checker === 'integrity')).toMatchObject({
        counts: { passed: replication === 'none' ? 2 : 3 },
      });
      const ends = [...history].filter(({ f }) => f === 'maintenance/done' || f === 'maintenance/failed');
      expect(ends.map(({ value }) => value)).toEqual(Array(4).fill({ operation: 'subtransactions' }));
    },
  );
