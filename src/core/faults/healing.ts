import type { FaultIn, RepairKind } from './fault.ts';
import type { Carrier } from './kinds.ts';

/**
 * Work by which a world undoes all faults at once, in order, by the repairs that each part of it stands for. `null`: another part does it, too. The compiler asks for every repair
 * that the world declares in `KINDS`: a fault that nobody undoes would last into the final reads.
 */
export type Healing<World extends Carrier> = Readonly<
  Record<Extract<FaultIn<World>['kind'], RepairKind>, (() => unknown) | null>
>;

/** Undoes everything, one part after the other. Gives what came of the first. */
export async function healBy<World extends Carrier>(healing: Healing<World>): Promise<unknown> {
  const [first, ...others] = Object.values<(() => unknown) | null>(healing);
  const healed = await first?.();
  for (const heal of others) await heal?.();
  return healed;
}
