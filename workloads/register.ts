import { measured } from '../checkers/any-run/measured.ts';
import { stats } from '../checkers/any-run/stats.ts';
import { causal } from '../checkers/causal/causal.ts';
import { sessionGuarantees } from '../checkers/causal/session-guarantees.ts';
import { linearizable } from '../checkers/linearizable/linearizable.ts';
import { regular } from '../checkers/registers/regular.ts';
import { convergence } from '../checkers/replicated/convergence.ts';
import type { Key } from '../histories/op.ts';
import { UsageError } from '../src/core/errors/usage-error.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { AnyParameterValues, Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import type { Guarantee } from '../src/core/world/system.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { guaranteesLinearizability, splitSafetyAndLiveness } from './shared/guarantees.ts';
import { RecentValues } from './shared/recent-values.ts';
import { drawSkewed, SKEW } from './shared/skew.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  keys: { type: 'integer', default: 3, min: 1, max: 10_000, about: 'registers; fewer means more contention' },
  reads: { type: 'number', default: 2, min: 0, about: 'share of reads, relative to the others' },
  writes: { type: 'number', default: 1, min: 0, about: 'share of writes' },
  cas: { type: 'number', default: 1, min: 0, about: 'share of compare-and-set' },
  deletes: { type: 'number', default: 0.25, min: 0, about: 'share of deletions' },
  skew: SKEW,
} as const satisfies Parameters;

/**
 * Keyed registers, initially null.
 *
 * - `read` returns the value.
 * - `write` takes a unique value.
 * - `cas` takes `[from, to]`, where `from` is a recently seen value, and fails with `mismatch`.
 * - `delete` resets the register to null.
 */
export const register: Workload = {
  name: 'register',
  about: 'reads, writes, compare-and-sets and deletions of a few registers; every written value is unique',
  parameters: PARAMETERS,
  shapes: { keys: [2, 4, 8, 16], skew: [0, 1, 2], reads: [0.5, 2, 8], writes: [0.25, 1], cas: [1, 4] },
  generator({ functions, parameters }) {
    const { keys, skew } = valuesOf(parameters);
    const draw = functionDrawer(functions, parameters);
    const recent = new RecentValues();
    let written = 0;
    const ops = operations(({ random }) => {
      const f = draw(random);
      const key = keyOf(drawSkewed(random, keys, skew));
      if (f === 'read' || f === 'delete') return { f, key, value: null };
      if (f === 'write') return { f, key, value: ++written };
      return { f, key, value: [recent.draw(key, random), ++written] };
    });
    return {
      next: ops.next,
      observe({ type, f, key, value }) {
        if (type !== 'ok' || key === undefined) return;
        recent.note(key, f === 'cas' ? (value as readonly unknown[])[1] : value);
      },
    };
  },
  /**
   * After healing, clients switch to new registers. Writes to the old ones would hide that an earlier write never reached
   * some node.
   */
  afterHealing: ({ guarantees }) =>
    guarantees.includes('eventual') ? (op) => ({ ...op, key: laterKey(op.key) }) : undefined,
  finale(options) {
    const used = Array.from({ length: valuesOf(options.parameters).keys }, (_, i) => keyOf(i));
    const keys = options.guarantees.includes('eventual') ? [...used, ...used.map(laterKey)] : used;
    return readEverywhere(
      options,
      keys.map((key) => ({ f: 'read', key, value: null })),
    );
  },
  checkers(options) {
    const { guarantees, functions } = options;
    const checkers = [stats()];
    // Eventual consistency does not include session guarantees, so they are only measured. Skip them if there are deletions,
    // because a deleted value looks like one that was never written.
    if (isOnlyEventual(guarantees) && !functions.includes('delete'))
      checkers.unshift(measured(sessionGuarantees()));
    if (guarantees.includes('eventual'))
      checkers.unshift(...splitSafetyAndLiveness(options, 'convergence', convergence));
    if (guarantees.includes('causal'))
      checkers.unshift(sessionGuarantees(), causal({ level: 'causal-convergence' }));
    if (guarantees.includes('regular')) checkers.unshift(regular());
    if (guaranteesLinearizability(guarantees)) checkers.unshift(linearizable());
    return checkers;
  },
};

function isOnlyEventual(guarantees: readonly Guarantee[]): boolean {
  return guarantees.includes('eventual') && !guarantees.some((g) => g === 'causal' || g === 'regular');
}

function valuesOf(parameters: AnyParameterValues): ParameterValues<typeof PARAMETERS> {
  return parameters as ParameterValues<typeof PARAMETERS>;
}

function keyOf(i: number): Key {
  return `x${i}`;
}

/** Returns the key that replaces `key` after healing. */
function laterKey(key: Key | undefined): Key {
  return String(key).replace('x', 'y');
}

/** Returns a function that draws one of the served functions, weighted by their shares. */
function functionDrawer(
  served: readonly string[],
  parameters: AnyParameterValues,
): (random: RandomStream) => string {
  const { reads, writes, cas, deletes } = valuesOf(parameters);
  const shares: (readonly [f: string, share: number])[] = [
    ['read', reads],
    ['write', writes],
    ['cas', cas],
    ['delete', deletes],
  ];
  const enabled = shares.filter(([f, share]) => served.includes(f) && share > 0);
  const total = enabled.reduce((sum, [, share]) => sum + share, 0);
  if (total === 0)
    throw new UsageError(
      `workload register has no operations to generate; give one of ${served.join(', ')} a share above 0`,
    );
  return (random) => {
    let remaining = random.float() * total;
    const chosen = enabled.find(([, share]) => (remaining -= share) < 0);
    return (chosen ?? enabled[0]!)[0];
  };
}
