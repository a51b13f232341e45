// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runStore } from '../operations/run-store.ts';

const run = (variant: string) =>
  runStore('', { system: join(import.meta.dirname, 'sharded-set.mjs') }, variant);

test('a set that lives on one of two shards does not pass', async () => {
  const { outcome } = await run('one');
  expect(outcome.valid).toBe('unknown');
  expect(JSON.stringify(outcome.verdicts)).toContain('never used shard2');
});

test('a set that is spread over its shards passes', async () => {
  expect((await run('spread')).outcome.valid).toBe(true);
});
