const assert = require('node:assert/strict');
const { test } = require('momus/test');

test('passes', async ({ sleep }) => {
  await sleep('59 min');
});

test('never ends', ({ sleep }) => sleep('2 h'));

test.skip('is skipped', () => assert.fail());

test.todo('is still to be written');
