import assert from 'node:assert/strict';
import { test } from 'momus/test';

// The first draws 1.
test.each(2)('adds', async ({ random }) => {
  assert.equal(random(2), 0);
});
