import type { FaultIn, RepairKind } from './fault.ts';
import type { FaultInjector } from './kinds.ts';

/**
 * The steps by which a world undoes all faults, in order, keyed by repair kind. `null` means that another step covers the
 * repair. The type requires every repair that the world declares in `KINDS`, so no fault can last into the final reads.
 */
export type Healing<World extends FaultInjector> = Readonly<
  Record<Extract<FaultIn<World>['kind'], RepairKind>, (() => unknown) | null>
>;

/** Runs the healing steps in order. Returns the result of the first step. */
export async function healBy<World extends FaultInjector>(healing: Healing<World>): Promise<unknown> {
  const [first, ...rest] = Object.values<(() => unknown) | null>(healing);
  const healed = await first?.();
  for (const heal of rest) await heal?.();
  return healed;
}
