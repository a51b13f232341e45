import assert from 'node:assert/strict';
import { expect, test, vi } from 'vitest';
import { createInvariantTools, lastChecks } from '../../../src/core/function-test/tools/promises.ts';

test.each([
  [() => false, { stock: -1 }, '{ stock: -1 }'],
  [() => assert.fail('oversold'), () => 'stock -1', 'oversold\nstock -1'],
  [() => false, () => assert.fail('no stock'), 'the details threw no stock'],
  [() => true, 'unused', undefined],
])('always(name, %s, %s) records the details %j', async (holds, details, expected) => {
  const note = vi.fn();
  const never = () => new Promise<void>(() => {});
  const backend = { note, verified() {}, withdraw() {} } as never;
  createInvariantTools(backend, { sleep: never, rest: never }, new Set()).always('in stock', holds, details);
  await lastChecks();
  expect(note.mock.calls.map(([, value]) => value.details)).toEqual([expected]);
});
