import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { transactionHistory } from '../../bench/histories/transaction-histories.ts';
import { OK } from '../../histories/op.ts';
import { readHistory } from '../../histories/read.ts';
import { foreignFiles } from './foreign-files.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

test.each(foreignFiles(1))('$name loads without repairs, and its completions are paired', async (file) => {
  writeFileSync(path(file.name), file.text);
  const { history, format, warnings } = await readHistory(path(file.name));
  expect(format).toBe(file.format === 'porcupine-kv' ? 'edn' : file.format);
  for (const { message } of warnings) expect(message).toMatch(/have no time/);
  expect(history.length).toBe(file.events);
  for (let i = 0; i < history.length; i++)
    if (history.type[i] === OK) expect(history.pair[i], `event ${i}`).toBeGreaterThanOrEqual(0);
});

test.each(['list-append', 'rw-register'] as const)(
  "a %s history has the same events in Elle's EDN as in JSON Lines",
  async (dialect) => {
    const shape = { dialect, transactions: 200, clients: 5, keys: 3, writesPerKey: 8, length: 4 };
    const events = [...transactionHistory({ ...shape, store: 'snapshot' })];
    // Momus's writers are not used, so that a mistake shared with the readers cannot cancel out.
    const lines = events.map(({ index, time, type, process, f, value }) => ({
      jsonl: JSON.stringify({ index, time, type, process, f, value }),
      edn: `{:index ${index}, :type :${type}, :process ${process}, :time ${time}, :f :${f}, :value ${edn(value)}}`,
    }));
    for (const format of ['edn', 'jsonl'] as const) {
      const file = path(`${dialect}.${format}`);
      writeFileSync(file, lines.map((line) => `${line[format]}\n`).join(''));
      const read = await readHistory(file);
      expect(read).toMatchObject({ format, warnings: [] });
      expect([...read.history]).toEqual(events);
    }
  },
);

function edn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  return typeof value === 'string' ? `:${value}` : String(value ?? 'nil');
}
