import assert from 'node:assert/strict';
import { OK } from '../../histories/op.ts';
import { readHistory } from '../../histories/read.ts';
import type { Comparison } from './comparison.ts';
import type { Entry } from './entries.ts';

/** Checks that every file loads without repairs, and that its EDN and JSON Lines forms are equal. */
export function readingComparisons(entries: readonly Entry[]): Comparison[] {
  const inBothFormats = entries.filter(({ format }) => format === 'jsonl');
  return [
    ...entries.map((entry): Comparison => [`${entry.file} loads`, () => assertLoads(entry)]),
    [
      'the corpus has more than 30 histories in both EDN and JSON Lines',
      () => assert.ok(inBothFormats.length > 30, `it has ${inBothFormats.length}`),
    ],
    ...inBothFormats.map(
      ({ file, path }): Comparison => [`${file} has the same events in EDN`, () => assertSameInEdn(path)],
    ),
  ];
}

async function assertLoads({ path, format }: Entry): Promise<void> {
  const { history, warnings, format: detected } = await readHistory(path);
  assert.equal(detected, format === 'porcupine-kv' ? 'edn' : format);
  for (const { message } of warnings) assert.match(message, /have no time/);
  assert.ok(history.length > 1, `it has ${history.length} events`);
  for (let i = 0; i < history.length; i++)
    if (history.type[i] === OK) assert.ok(history.pair[i]! >= 0, `event ${i} has no invocation`);
}

async function assertSameInEdn(path: string): Promise<void> {
  const jsonl = await readHistory(path);
  const edn = await readHistory(path.replace(/jsonl$/, 'edn'));
  assert.deepEqual([...edn.history], [...jsonl.history]);
}
