// @module-tag slow
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { functionTestSpec } from '../../../src/core/spec/resolve-function-test.ts';
import { MILLISECOND } from '../../../src/core/world/nanos.ts';
import { stagedSpec } from '../../../src/debug/confirm/staged-spec.ts';

const SPEC = functionTestSpec({ system: 'it.test.mjs', workload: 'it', seed: 1, world: 'sim' });
const at = (ms: number) => ms * MILLISECOND;

test('a fault is staged by the last thing that an operation did before it', () => {
  const history = historyOf([
    { process: 0, type: 'invoke', f: 'add', value: 1, node: 'ann', time: at(10) },
    { process: 0, type: 'ok', f: 'add', value: 1, node: 'ann', time: at(20) },
    { process: 0, type: 'invoke', f: 'add', value: 1, node: 'ann', time: at(30) },
  ]);
  const kill = (ms: number) => ({ at: at(ms), kind: 'process/kill', node: 'bank' }) as const;
  const faults = [kill(8), kill(23), kill(35)];
  const { world, script } = stagedSpec(SPEC, { history, faults, faultsBegan: [at(5)] });
  expect(world).toBe('linux');
  expect(script?.faults.map(({ after }) => after)).toEqual([
    { call: 1, by: at(3) },
    { call: 1, host: 'ann', ended: 1, by: at(3) },
    { call: 1, host: 'ann', begun: 2, by: at(5) },
  ]);
});
