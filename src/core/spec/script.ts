import type { Aim } from '../faults/aim.ts';
import type { Fault, FaultKind } from '../faults/fault.ts';
import type { LinkPolicy } from '../faults/link.ts';
import type { Nanos } from '../world/nanos.ts';

/**
 * Operations and faults, each with its time, in place of those that the workload and the nemeses would draw, so that a schedule
 * can be cut down, changed and kept. After all faults have ended, the final reads still come from the workload.
 */
export interface Script {
  /** In the order of their times; absent: the workload draws them. */
  readonly operations?: readonly ScriptedOperation[] | undefined;
  readonly faults: readonly ScriptedFault[];
  /** When a test that is a function has waited long enough for faults: `faults(...)` ends then, and later ones at once. */
  readonly until?: Nanos | undefined;
  /**
   * Whether the chance of a message follows from its link and the moment alone, so that what is left out of the script
   * changes nothing but what follows from it; absent: it does not.
   */
  readonly steady?: boolean | undefined;
}

/** The faults as moves of the nemesis. */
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

/** Everything that a script does to packets on links. */
export function policyIn(script: Script | undefined): Partial<LinkPolicy> {
  const policies = (script?.faults ?? []).map((fault) =>
    fault.kind === 'network/shape' ? fault.policy : {},
  );
  return Object.assign({}, ...policies);
}

/** A script that leaves nothing to be drawn. */
export interface WholeScript extends Script {
  readonly operations: readonly ScriptedOperation[];
}

/** An operation of a client, which begins at its time or as soon after as its thread is free. */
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
 * A moment of a test that is a function, by what its operations have done. Where time is real they go on at another pace than in the run that is
 * staged, and a fault strikes the same operation only so.
 */
export interface Moment {
  /** The call of `faults(...)` that injects it, from 1 on. */
  readonly call: number;
  /** The host of the operation; absent: time counts from the call. */
  readonly host?: string | undefined;
  /** How many operations of this host have begun by then, or have ended. */
  readonly begun?: number | undefined;
  readonly ended?: number | undefined;
  /** Time since then. */
  readonly by: Nanos;
}
