import { expect, test } from 'vitest';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { renameWithRetries } from '../../src/store/atomic-write.ts';
import { runId } from '../../src/store/run-id.ts';

test.each([
  ['./aux.test.mjs', 1, 'aux_test-1'],
  ['./COM1.test.mjs', 1, 'COM1_test-1'],
  ['./auxiliary.test.mjs', 1, 'auxiliary.test-1'],
  ['raft', 'v1.', 'raft-v1_'],
  ['raft', 'a:b*c?"<>|\\ ', 'raft-a_b_c_'],
])('the run of %s with seed %s has a name that Windows takes', (system, seed, id) => {
  expect(runId({ system, seed, bugs: [] } as unknown as TestSpec)).toBe(id);
});

/** A rename that fails so many times, and counts its calls. */
function failing(times: number, code: string) {
  const calls: string[] = [];
  const rename = (from: unknown) => {
    if (calls.push(String(from)) <= times) throw Object.assign(new Error(code), { code });
  };
  return { calls, rename };
}

test('on Windows a file that another process has open is renamed once it is free', () => {
  const { calls, rename } = failing(2, 'EPERM');
  renameWithRetries('a', 'b', 'win32', rename);
  expect(calls).toHaveLength(3);
});

test.each([
  ['win32', 'ENOSPC'],
  ['darwin', 'EPERM'],
] as const)('on %s a rename that fails with %s is not tried again', (platform, code) => {
  expect(() => renameWithRetries('a', 'b', platform, failing(1, code).rename)).toThrow(code);
});
