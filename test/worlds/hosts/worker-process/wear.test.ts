import { expect, test } from 'vitest';
import type { Request, Response } from '../../../../src/worlds/hosts/worker-process/protocol.ts';
import { wearOf } from '../../../../src/worlds/hosts/worker-process/wear.ts';

const runIn = (world: string) => ({ type: 'runSpec', spec: { world } }) as Request;
const endingWith = (memory: number): Response => ({ type: 'result', result: true, memory });

test('a worker serves more runs of traced servers than of simulated servers, unless they fail or it has grown', () => {
  const ordinary = wearOf(runIn('sim'), endingWith(4e8));
  expect(wearOf(runIn('virtual'), endingWith(4e8))).toBeLessThan(ordinary);
  expect(wearOf(runIn('virtual'), endingWith(8e8))).toBeGreaterThan(ordinary);
  expect(wearOf(runIn('virtual'), { type: 'error', message: '', blame: 'momus' })).toBe(ordinary);
});
