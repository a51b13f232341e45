import { expect, test } from 'vitest';
import { stateOf } from '../../../src/worlds/traced/debug/go/goroutines.ts';

// The codes are those of runtime/runtime2.go in Go 1.27.
test.each([
  [0, undefined],
  [4, 'waiting'],
  [6, undefined],
  [10, 'leaked'],
  [11, undefined],
  [12, 'status 12'],
])('a goroutine with the status %i is listed as %s', (status, state) => {
  expect(stateOf(status)).toBe(state);
});
