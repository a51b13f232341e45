import type { Op } from '../../../../histories/op.ts';
import type { Aim } from '../../faults/aim.ts';
import { isSimulated, type World } from '../../world/world.ts';

type Event = Omit<Op, 'index' | 'time'>;

/**
 * Delays the invocation of a fault that waits for an event until the fault strikes. Reports of programs and faults by hand are events of the nemesis
 * too, and one that came in between would be paired with the invocation.
 */
export function recordedAtStrike(
  world: World,
  append: (event: Event) => void,
): { readonly world: World; record(event: Event): void } {
  if (!isSimulated(world.kind)) return { world, record: append };
  let waiting: Event | undefined;
  const flush = () => {
    if (waiting !== undefined) append(waiting);
    waiting = undefined;
  };
  return {
    world: { ...world, inject: (fault) => world.inject(fault, flush) },
    record(event) {
      flush();
      if (event.type === 'invoke' && (event.value as Aim | null)?.on !== undefined) waiting = event;
      else append(event);
    },
  };
}
