import type { Op } from '../../../../histories/op.ts';
import { isAimed } from '../../faults/aim.ts';
import { isSimulated, type World } from '../../world/world.ts';

type Event = Omit<Op, 'index' | 'time'>;

/**
 * Delays recording the invocation of an event-triggered fault until the fault strikes. Programs' reports and manual faults
 * are nemesis events too, so if either arrived in between, it would be mistaken for the fault's completion.
 */
export function recordedWhenTriggered(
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
      if (event.type === 'invoke' && isAimed(event.value)) waiting = event;
      else append(event);
    },
  };
}
