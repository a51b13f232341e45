import { type Script as Moves, scripted } from '../../../../nemeses/shared/script.ts';
import type { FaultKind } from '../../faults/fault.ts';
import { REPAIRS } from '../../faults/repair.ts';
import { any } from '../../generator/choice.ts';
import type { Generator } from '../../generator/generator.ts';
import { sleep } from '../../generator/pace.ts';
import type { ScriptedFault } from '../../spec/script.ts';
import type { Nanos } from '../../world/nanos.ts';

/** The faults that one nemesis of a `faults(...)` call may inject, and the hosts that it may affect. */
export interface Permit {
  readonly kinds: ReadonlySet<FaultKind>;
  hosts(): readonly string[];
  /** Whether it affects only links with both ends among these hosts. */
  readonly isBetween: boolean;
}

/** Plays a floating script during one `faults(...)` call. Injects nothing unless the call's nemeses could inject all of its faults. */
export function floatingFaults(
  faults: readonly ScriptedFault[],
  permits: readonly Permit[],
  start: Nanos,
  lasts: Nanos,
): Generator {
  function* moves(): Moves {
    let previous = 0;
    for (const { at, after: _, ...fault } of faults) {
      const now = yield { wait: at - previous };
      previous = at;
      const left = Math.max(0, start + lasts - now - 1);
      yield fault.within === undefined ? fault : { ...fault, within: Math.min(fault.within, left) };
    }
  }
  const isPermitted = faults.every(
    (fault) => fault.kind in REPAIRS || permits.some((permit) => allows(permit, fault)),
  );
  return isPermitted ? any(scripted(moves()), sleep(lasts)) : sleep(lasts);
}

function allows({ kinds, hosts, isBetween }: Permit, fault: ScriptedFault): boolean {
  if (!kinds.has(fault.kind)) return false;
  if ('node' in fault) return hosts().includes(fault.node);
  const isNamed = (host: string): boolean => hosts().includes(host);
  return linksOf(fault).every((link) => (isBetween ? link.every(isNamed) : link.some(isNamed)));
}

function linksOf(fault: ScriptedFault): readonly (readonly string[])[] {
  if ('links' in fault) return fault.links ?? [];
  const grudge = 'grudge' in fault ? (fault.grudge ?? {}) : {};
  return Object.entries(grudge).flatMap(([to, senders]) => senders.map((from) => [from, to]));
}
