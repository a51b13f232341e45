import { describe, expect, test } from 'vitest';
import { listAppend } from '../../../checkers/transactions/list-append.ts';
import { brokenWith, type ConsistencyModel } from '../../../checkers/transactions/models.ts';
import { rwRegister } from '../../../checkers/transactions/rw-register.ts';
import type { History } from '../../../histories/history.ts';
import { readHistory } from '../../../histories/read.ts';
import { writeHistory } from '../../../histories/write.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { check, historyWith, type StoryOp } from '../story.ts';

type Dialect = 'list-append' | 'rw-register';

/**
 * A history with an anomaly from the literature. In `steps`, `;` separates transactions that run in sequence and
 * `|` separates concurrent ones. A transaction begins with its process, and may end with `fail` or `info`.
 * `x=1` writes or appends 1. `x:1,2` reads the list [1, 2], or 2 from a register. `x:` reads the initial state.
 */
type Example = readonly [
  name: string,
  steps: string,
  kind: string | undefined,
  violated: readonly ConsistencyModel[],
  satisfied: readonly ConsistencyModel[],
];

const STALE_SESSION = [
  'G-single-item-process',
  ['strong-session-snapshot-isolation', 'causal'],
  ['serializable'],
] as const;
const DIRTY = [['read-committed'], ['read-uncommitted']] as const;

// biome-ignore format: one example per line
const BOTH: readonly Example[] = [
  ['aborted read', '0 x=1 fail; 1 x:1', 'G1a', ...DIRTY],
  ['intermediate read', '0 x=1 x=2 | 1 x:1', 'G1b', ...DIRTY],
  ['circular information flow', '0 x=1 y:1 | 1 y=1 x:1', 'G1c', ...DIRTY],
  ['read of a later transaction', '0 x:1; 1 x=1', 'G1c-realtime', ['strong-read-committed'], ['serializable']],
  ['read skew', '0 x=1 y=1 | 1 x: y:1', 'G-single-item', ['consistent-view', 'read-atomic'], ['read-committed']],
  ['vanishing transaction', '0 x=1 y=1 | 1 y:1 x:', 'G-single-item', ['consistent-view', 'monotonic-atomic-view'], ['read-committed']],
  ['write skew', '0 x: y=1 | 1 y: x=1', 'G2-item', ['repeatable-read', 'serializable'], ['snapshot-isolation']],
  ['lost update', '0 x: x=1 | 1 x: x=2', 'lost-update', ['cursor-stability', 'update-atomic'], ['causal-cerone']],
  ['long fork', '0 x=1 | 1 y=1 | 2 x:1 y: | 3 x: y:1', 'G-nonadjacent-item', ['snapshot-isolation'], ['parallel-snapshot-isolation']],
  ['stale read', '0 x=1; 1 x:', 'G-single-item-realtime', ['strong-snapshot-isolation'], ['strong-session-serializable']],
  ['violation of read your writes', '0 x=1; 0 x:', ...STALE_SESSION],
  ['violation of monotonic reads', '0 x=1; 1 x:1; 1 x:', ...STALE_SESSION],
  ['violation of monotonic writes', '0 x=1; 0 y=1; 1 y:1; 1 x:', ...STALE_SESSION],
  ['violation of writes follow reads', '0 x=1; 1 x:1; 1 y=1; 2 y:1; 2 x:', ...STALE_SESSION],
  ['transaction that misses its own write', '0 x=1 x:', 'internal', ['read-atomic'], ['read-committed']],
  ['read of its own later write', '0 x:1 x=1', 'future-read', ...DIRTY],
  ['read of an unwritten value', '0 x=1; 1 x:9', 'garbage-read', ['monotonic-atomic-view', 'causal'], ['read-uncommitted']],
  ['indeterminate write that is read', '0 x=1 info; 1 x:1', undefined, [], ['strict-serializable']],
  ['indeterminate write that takes effect late', '0 x=1 info; 1 x:; 1 x:1', undefined, [], ['strict-serializable']],
];

// biome-ignore format: one example per line
const LISTS: readonly Example[] = [
  ['write cycle', '0 x=1 y=1 | 1 x=2 y=2; 2 x:1,2 y:2,1', 'G0', ['read-uncommitted'], []],
  ['writes against real time', '0 x=1; 1 x=2; 2 x:2,1', 'G0-realtime', ['strong-read-uncommitted'], ['serializable']],
  ['writes against session order', '0 x=1; 0 x=2; 1 x:2,1', 'G0-process', ['strong-session-read-uncommitted'], ['serializable']],
  ['dirty update', '0 x=1 fail; 1 x=2; 2 x:1,2', 'dirty-update', ...DIRTY],
  ['incompatible orders', '0 x=1 | 1 x=2; 2 x:1,2 | 3 x:2,1', 'incompatible-order', ...DIRTY],
  ['duplicate element', '0 x=1; 1 x:1,1', 'duplicate-elements', ['read-uncommitted'], []],
];

// The last three separate causal convergence from causal memory, which implies PRAM (Bouajjani et al., 2017).
// biome-ignore format: one example per line
const REGISTERS: readonly Example[] = [
  ['dirty update', '0 x=1 fail; 1 x:1 x=2; 2 x:2', 'G1a', ...DIRTY],
  ['read of a causally overwritten value', '0 x=1; 0 y=1; 1 y:1; 1 x=2; 2 x:2; 2 x:1', undefined, ['causal'], ['read-committed']],
  ['sessions that order two writes differently', '0 x=1 | 1 x=2; 0 x:2 | 1 x:1', undefined, ['causal', 'strong-session-read-atomic', 'read-your-writes'], ['PRAM', 'read-committed']],
  ['observers that order two writes differently', '0 x=1 | 1 x=2; 2 x:1 | 3 x:2; 2 x:2 | 3 x:1', undefined, ['causal', 'monotonic-reads'], ['PRAM', 'read-atomic']],
  ['convergence without causal memory', '0 z=1 | 1 x=2; 0 x=1 | 1 z:; 0 y=1; 1 y:1; 1 x:2', undefined, ['PRAM'], ['causal']],
];

function historyFrom(steps: string, dialect: Dialect): History {
  const operations = steps.split('; ').flatMap((step, i) =>
    step.split(' | ').map((transaction): StoryOp => {
      const [process, ...words] = transaction.split(' ');
      const outcome = (['fail', 'info'] as const).find((word) => words.includes(word)) ?? 'ok';
      const result = words.filter((word) => word !== outcome).map((word) => microOperation(word, dialect));
      const argument = result.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
      return { process: Number(process), f: 'txn', argument, result, outcome, from: 10 * i };
    }),
  );
  return historyWith(...operations);
}

function microOperation(word: string, dialect: Dialect): [f: string, key: string, value: unknown] {
  const [key, text] = word.split(/[=:]/) as [string, string];
  if (word.includes('=')) return [dialect === 'list-append' ? 'append' : 'w', key, Number(text)];
  const list = text === '' ? [] : text.split(',').map(Number);
  return ['r', key, dialect === 'list-append' ? list : (list.at(-1) ?? null)];
}

const path = temporaryFolder();

describe.each([
  ['list-append', listAppend(), [...BOTH, ...LISTS]],
  ['rw-register', rwRegister(), [...BOTH, ...REGISTERS]],
] as const)('%s', (dialect, checker, examples) => {
  test.each(examples)('%s violates the expected models', (_, steps, kind, violated, satisfied) => {
    const { valid, anomalies, details } = check(checker, historyFrom(steps, dialect));
    if (kind !== undefined) expect(anomalies.map((anomaly) => anomaly.kind)).toContain(kind);
    const broken = brokenWith(details!.weakestBroken as ConsistencyModel[]);
    for (const model of violated) expect(broken, model).toContain(model);
    for (const model of satisfied) expect(broken, model).not.toContain(model);
    expect(valid).toBe(violated.length === 0);
  });

  test('verdicts are the same for EDN and JSON Lines files', async () => {
    for (const [name, steps] of examples) {
      const history = historyFrom(steps, dialect);
      for (const file of [path('history.edn'), path('history.jsonl')]) {
        writeHistory(file, history);
        expect(check(checker, (await readHistory(file)).history), name).toEqual(check(checker, history));
      }
    }
  });
});

test.each(BOTH.filter(([, , , violated]) => violated.length === 0))(
  'an %s stays valid with linearizable keys',
  (_, steps) => {
    expect(check(rwRegister({ linearizableKeys: true }), historyFrom(steps, 'rw-register')).valid).toBe(true);
  },
);
