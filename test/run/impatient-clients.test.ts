// @module-tag slow
import { expect, test } from 'vitest';
import type { Verdict } from '../../checkers/checker.ts';
import { HistoryBuilder } from '../../histories/builder.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { MILLISECOND, SECOND } from '../../src/core/world/nanos.ts';
import { withoutShortTimeouts } from '../../src/run/judging/short-timeouts.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';

const validOf = async (settings: Partial<TestSpec> & Pick<TestSpec, 'system'>) => {
  const { outcome } = await runSpec(resolveSpec({ seed: 1, timeLimit: 8 * SECOND, ...settings }, registry));
  return outcome.valid;
};

test.each([
  ['raft', 0],
  ['cap-ap', 0],
  ['cap-ap', 50 * MILLISECOND],
  ['ntp-clock', 50 * MILLISECOND],
])(
  'clients that give up at once prove nothing against a correct system (%s, %i ns)',
  async (system, timeout) => {
    expect(await validOf({ system, timeout })).toBe('unknown');
  },
);

test('what is refused is no matter of patience', () => {
  const events = [
    { process: 0, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'fail', f: 'read', value: null, error: 'no-quorum' },
  ] as const;
  const builder = new HistoryBuilder();
  for (const [time, event] of events.entries()) builder.append({ time, ...event });
  const verdict: Verdict = {
    ...{ checker: 'progress', property: 'liveness', valid: false, counts: {}, vacuous: [] },
    anomalies: [{ kind: 'no-progress', message: '', ops: [1] }],
  };
  expect(withoutShortTimeouts(verdict, builder.build(), 0)).toEqual(verdict);
});

test('a single node is its own quorum', async () => {
  expect(await validOf({ system: 'quorum-register', nodes: 1 })).toBe(true);
});
