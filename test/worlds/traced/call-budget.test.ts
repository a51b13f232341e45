import { afterEach, expect, test, vi } from 'vitest';
import { CallBudget } from '../../../src/worlds/traced/kernel/time/call-budget.ts';

vi.mock('../../../src/core/runtime/notice.ts');
afterEach(() => vi.unstubAllEnvs());

const job = {};

test('writes after much computation use the budget, and the run names the program', () => {
  vi.stubEnv('MOMUS_MAX_CALLS', '10000');
  const write = (clockReads: number) => {
    const budget = new CallBudget();
    for (let i = 0; i < 500; i++)
      budget.countWrite({ program: 'db', job, machine: { id: 'n2', now: i * 2e5 } }, false, 45, clockReads);
  };
  write(8);
  expect(() => write(1_000)).toThrow(
    expect.objectContaining({ event: expect.objectContaining({ node: 'n2' }) }),
  );
});

test('booting servers have a larger budget, and the workload starts with a full one', () => {
  vi.stubEnv('MOMUS_MAX_CALLS', '10000');
  const budget = new CallBudget();
  const make = (calls: number, isBooting: boolean) => {
    for (let i = 0; i < calls; i++)
      budget.count({ program: 'db', job, machine: { id: 'n1', now: 0 } }, isBooting);
  };
  make(35_000, true);
  make(8_000, false);
  expect(() => make(4_000, false)).toThrow('exceeds the budget of 10,000 calls');
});

test('each restart of a server may repeat the work of its boot, but no more', () => {
  vi.stubEnv('MOMUS_MAX_CALLS', '10000');
  const budget = new CallBudget();
  const start = (calls: number, id: string, isBooting = false) => {
    const process = { program: 'db', job: {}, machine: { id, now: 0 } };
    for (let i = 0; i < calls; i++) budget.count(process, isBooting);
  };
  start(30_000, 'n1', true);
  for (let i = 0; i < 5; i++) start(28_000, 'n1');
  expect(() => start(45_000, 'n1')).toThrow('exceeds the budget of 10,000 calls');
});
