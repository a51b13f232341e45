// Tests whose histories contain messages of Momus, which later releases word differently.
import { linearizable } from 'momus/checkers';
import { test } from 'momus/test';

test('counterexample', async ({ check, eventually, record }) => {
  await record('write', 1, async () => 1);
  await record('read', null, async () => null);
  await eventually('the register is linearizable', () => check(linearizable()), { within: '1 s' });
  await check(linearizable());
});

test('stuck', async ({ record }) => {
  await record('write', 1, async () => 1);
  await new Promise(() => {});
});
