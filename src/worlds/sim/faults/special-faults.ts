import type { FaultKind } from '../../../core/faults/fault.ts';
import { NO_SINGLE_PROCESS } from '../../../core/faults/kinds.ts';
import { NO_BYZANTINE_REASON } from '../../../core/faults/worlds.ts';
import type { Machine } from '../machine.ts';

/** Faults that need an optional method of `Machine`, with the explanation to give if it is absent. */
const NEEDS = {
  'process/kill-one': ['strikeProcess', NO_SINGLE_PROCESS],
  'process/pause-one': ['strikeProcess', NO_SINGLE_PROCESS],
  'process/restore': ['strikeProcess', NO_SINGLE_PROCESS],
  'process/lie': ['lie', NO_BYZANTINE_REASON],
  'process/honest': ['lie', NO_BYZANTINE_REASON],
} as const satisfies Partial<Record<FaultKind, readonly [method: keyof Machine, why: string]>>;

type SpecialFault = keyof typeof NEEDS;

/** Returns true if any of the machines supports a fault, and otherwise the reason why none does. */
export function isTaken(kind: FaultKind, machines: readonly Machine[]): true | string {
  if (!(kind in NEEDS)) return true;
  const [method, why] = NEEDS[kind as SpecialFault];
  return machines.some((machine) => machine[method] !== undefined) || why;
}

/** Returns the machine's method for a fault. Throws if the machine lacks it. */
export function methodFor<K extends SpecialFault>(kind: K, machine: Machine) {
  const [method, why] = NEEDS[kind];
  if (machine[method] === undefined) throw new Error(`${machine.id}: ${why}`);
  return machine[method].bind(machine) as NonNullable<Machine[(typeof NEEDS)[K][0]]>;
}
