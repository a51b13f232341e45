import type { Aim } from '../faults/aim.ts';
import type { Fault, FaultKind } from '../faults/fault.ts';
import type { LinkPolicy } from '../faults/link.ts';
import type { Nanos } from '../world/nanos.ts';

/**
 * A fixed schedule of operations and faults that replaces the random schedule, so that it can be shrunk, edited
 * and stored. The final reads still come from the workload.
 */
export interface Script {
  /** In chronological order. If absent, the workload generates the operations. */
  readonly operations?: readonly ScriptedOperation[] | undefined;
  readonly faults: readonly ScriptedFault[];
  /** For function tests: the time at which `faults(...)` ends early. Later calls end at once. */
  readonly until?: Nanos | undefined;
  /**
   * For function tests: whether the faults are injected in each `faults(...)` call that permits them. Their times then count from the
   * start of the call, without the time that earlier faults have waited for their events.
   */
  readonly floating?: boolean | undefined;
  /**
   * Whether a message's random numbers depend only on its link and its time, so that removing a step from the script affects
   * only that step's consequences. Default: false.
   */
  readonly steady?: boolean | undefined;
}

/** Converts scripted faults to timed nemesis operations. */
export function nemesisMoves(faults: readonly ScriptedFault[]) {
  return faults.map(({ at, after: _, kind, ...value }) => ({
    at,
    thread: 'nemesis' as const,
    f: kind,
    value,
  }));
}

/** Kinds of faults and repairs in a script. */
export function kindsIn(script: Script | undefined): ReadonlySet<FaultKind> {
  return new Set(script?.faults.map(({ kind }) => kind));
}

/** Returns the union of the link policies that a script applies. */
export function policyIn(script: Script | undefined): Partial<LinkPolicy> {
  const policies = (script?.faults ?? []).map((fault) =>
    fault.kind === 'network/shape' ? fault.policy : {},
  );
  return Object.assign({}, ...policies);
}

/** A script that fixes the operations as well as the faults. */
export interface WholeScript extends Script {
  readonly operations: readonly ScriptedOperation[];
}

/** A client operation. It begins at time `at`, or as soon afterwards as its thread is free. */
export interface ScriptedOperation {
  readonly at: Nanos;
  readonly thread: number;
  readonly f: string;
  readonly value: unknown;
  readonly key?: string | number | undefined;
  readonly node?: string | undefined;
}

/** A fault or a repair, at its time. */
export type ScriptedFault = Fault & Aim & { readonly at: Nanos; readonly after?: Moment | undefined };

/**
 * A moment in a function test, defined by the progress of its operations. In real time, operations run at a different pace
 * than in the recorded run, so only a relative moment makes a fault hit the same operation.
 */
export interface Moment {
  /** The number of the `faults(...)` call that injects the fault, counting from 1. */
  readonly call: number;
  /** The host of the operation. If absent, the delay counts from the start of the call. */
  readonly host?: string | undefined;
  /** The number of this host's operations that must have begun, or ended. */
  readonly begun?: number | undefined;
  readonly ended?: number | undefined;
  /** The delay after that point. */
  readonly by: Nanos;
}
