// @module-tag slow

import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Verdict } from '../../../checkers/checker.ts';
import { BlindSpots, evidenceOf, withStrictVerdict } from '../../../src/core/spec/blind-spots.ts';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { SeedsOfTest } from '../../../src/report/seeds-of-test.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

/** A register whose client rejects all deletions in this share of the runs. */
const storeWith = (share: number) => `
let rejects;
const values = new Map();
export const system = {
  name: 'store', about: 'a register', worlds: ['sim'],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write', 'delete'] },
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 5e9,
    defaults: { rate: 100, timeLimit: 1e9, settle: 0 },
    processes: () => [{ name: 'idle', command: ['node', '-e', 'setInterval(() => {}, 1e6)'] }],
    ready: async () => true,
    newClient: ({ random }) => ({
      async open() { rejects ??= random.chance(${share}); },
      async invoke({ f, key, value }) {
        if (f === 'delete' && rejects) return { type: 'fail', error: 'mismatch' };
        if (f !== 'read') values.set(key, value);
        return { type: 'ok', value: values.get(key) ?? null };
      },
      async close() {},
    }),
  }),
};`;

test.each([
  ['campaign', 0.5, 0, '3 runs: ✓ 3 valid'],
  ['campaign', 1, 2, '[never-succeeded:delete]'],
  ['test', 0.5, 0, 'gaps that other runs closed: never-succeeded:delete'],
])(
  'a strict %s in which a share of %d of the runs deletes nothing exits with %d',
  async (command, share, exit, text) => {
    const store = temporary(`${command}-${share}`);
    const [system, file] = [`${store}.mjs`, `${store}.yaml`];
    const workload = 'register:deletes=0.3';
    writeFileSync(system, storeWith(share));
    writeFileSync(file, `systems: [${system}]\nworkloads: ['${workload}']\nnemeses: [none]\nseeds: 1..3`);
    const args =
      command === 'test'
        ? [system, ...`--workload ${workload} --nemesis none --seed 1 --runs 3`.split(' ')]
        : [file];
    const { code, out, err } = await momus(
      command,
      ...args,
      '--strict',
      '--no-report',
      '--threads',
      '1',
      '--store',
      store,
    );
    expect(out, err).toContain(text);
    expect(code).toBe(exit);
  },
);

const verdictOf = (fields: Partial<Verdict>): Verdict => ({
  checker: 'kafka',
  valid: true,
  anomalies: [],
  counts: { unseen: 0 },
  compared: { count: 1, unit: 'message' },
  vacuous: [],
  ...fields,
});
const GAP = { vacuous: ['no message was ever polled'] };

test.each<[string, Partial<Verdict>, Partial<Verdict>, number]>([
  ['a full check closes a vacuous check', GAP, {}, 0],
  ['another checker does not close it', GAP, { checker: 'echo' }, 1],
  ['an undecided check does not close it', GAP, { valid: 'unknown' }, 1],
  ['messages that may be lost are no gap', { ...GAP, counts: { unseen: 2 } }, {}, 1],
  ['an excused outage is no gap', { ...GAP, details: { isUndecided: true } }, {}, 1],
])('%s', (_, first, second, remaining) => {
  const spots = new BlindSpots<null>();
  for (const fields of [first, second]) spots.add(evidenceOf([verdictOf(fields)]), null);
  expect(spots.all).toHaveLength(remaining);
});

test('a test runner judges gaps at the last seed, or after the seeds that a filter has selected', () => {
  const spec = { strict: true };
  const [gap, full] = [GAP, {}].map((fields) => {
    const verdicts = withStrictVerdict([verdictOf(fields)], spec);
    return { spec, verdicts, valid: verdicts.at(-1)!.valid } as Outcome;
  }) as [Outcome, Outcome];
  const judge = (...outcomes: Outcome[]) => {
    const seeds = new SeedsOfTest('log', 2);
    const results = outcomes.map((outcome, seed) => seeds.add(seed, outcome).valid);
    seeds.finish();
    return results;
  };
  expect(judge(gap, full)).toEqual([true, true]);
  expect(judge(gap, gap)).toEqual([true, 'unknown']);
  expect(() => judge(gap)).toThrow('vacuous-check:kafka');
});
