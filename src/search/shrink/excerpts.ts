import type { ScriptedOperation } from '../../core/spec/script.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../core/world/nanos.ts';
import { AFTERMATH, endedAt, SHORT_GAP, shiftedEarlier } from './less-time.ts';
import { derivedSeeds, FEW_SEEDS } from './reducer.ts';
import type { ScriptedSpec } from './scripted-spec.ts';
import { MARGIN, type Violation } from './shrink.ts';

/** An excerpt with all operations begins this long before the first relevant event. */
const BEFORE: Nanos = 500 * MILLISECOND;

/** The times that determine where an excerpt starts. */
export interface Bounds {
  /** When the servers are ready. */
  readonly readyAt: Nanos;
  /** When the first relevant fault or operation began. */
  readonly from: Nanos;
}

/**
 * Builds excerpts of a slow test that skip the time before its violation: the relevant faults and operations start as soon
 * as the servers are ready. One excerpt has only the counterexample's operations, and another has all operations of that
 * period. A different node may be the leader at the earlier time, so further variants rotate the nodes. An excerpt costs a
 * fraction of the whole test, and if one fails, all later trials are just as cheap.
 */
export function excerptsOf(spec: ScriptedSpec, violation: Violation, bounds: Bounds): ScriptedSpec[] {
  const { operations: counterexample, complete } = violation;
  const { readyAt, from: first } = bounds;
  // An excerpt must overlap the fault phase.
  if (!Number.isFinite(complete) || first >= readyAt + spec.timeLimit) return [];
  const excerpt = (operations: readonly ScriptedOperation[], from: Nanos, until: Nanos): ScriptedSpec => {
    const isInside = ({ at }: { readonly at: Nanos }) => at >= from && at <= until;
    const script = {
      ...spec.script,
      operations: operations.filter(isInside),
      faults: spec.script.faults.filter(isInside),
    };
    return shiftedEarlier(endedAt({ ...spec, script }, until, readyAt), from, Math.max(0, from - readyAt));
  };
  const { operations } = spec.script;
  const counterexampleOnly = excerpt([...counterexample], first - SHORT_GAP, complete + MARGIN);
  // If only a final read completes the counterexample, the faults long after its other operations rarely matter.
  const earlyEnd = Math.max(...[...counterexample].map(({ at }) => at)) + AFTERMATH;
  const early =
    counterexample.size > 0 && earlyEnd + 2 * AFTERMATH < Math.min(complete, readyAt + spec.timeLimit)
      ? [excerpt([...counterexample], first - SHORT_GAP, earlyEnd)]
      : [];
  if (first - BEFORE - readyAt < SECOND) return [...early, counterexampleOnly];
  const excerpts = [counterexampleOnly, excerpt(operations, first - BEFORE, complete + AFTERMATH)];
  const seeds = derivedSeeds(spec.seed).slice(0, Math.max(FEW_SEEDS, spec.nodes));
  return [
    ...early,
    ...seeds.flatMap((seed, i) => excerpts.map((variant) => ({ ...rotated(variant, i), seed }))),
  ];
}

/** Moves the operations and faults of each node n(i) to node n(i + by), wrapping around. */
function rotated(spec: ScriptedSpec, by: number): ScriptedSpec {
  const name = (text: string) =>
    text.replace(/^n(\d+)$/, (_, number) => `n${((Number(number) - 1 + by) % spec.nodes) + 1}`);
  const renamed = (value: unknown): unknown => {
    if (typeof value === 'string') return name(value);
    if (Array.isArray(value)) return value.map(renamed);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [name(key), renamed(inner)]));
  };
  const { operations, faults } = spec.script;
  return {
    ...spec,
    script: {
      ...spec.script,
      operations: operations.map((op) => (op.node === undefined ? op : { ...op, node: name(op.node) })),
      faults: renamed(faults) as typeof faults,
    },
  };
}
