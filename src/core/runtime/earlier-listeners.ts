import type { NodeId } from '../faults/fault.ts';
import { CONSOLE_LEVELS, type Endpoint, type Happening, type HappeningListener } from '../world/happening.ts';
import { formatDuration, type Nanos } from '../world/nanos.ts';

/** The listeners of Momus 0.1.0, for programs that were written for it. `onHappening` gets all of that, and more. */
export interface EarlierListeners {
  /** Called with a line for each event of a simulated world. */
  readonly onStep?: ((line: string) => void) | undefined;
  /** Called with every message between simulated nodes, and between them and clients, as it is sent. */
  readonly onTravel?: ((travel: Travel) => void) | undefined;
}

/** A message on its way. */
export interface Travel {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly sent: Nanos;
  /** Time of arrival at the other end, which may be dead by then; null when it is lost on the way. */
  readonly arrives: Nanos | null;
  /** The request, the answer, or the message between nodes. */
  readonly content: unknown;
}

/** An event that a node's program traced, or `{ crashed }` with the error that ended it. */
export interface TraceEvent {
  readonly time: Nanos;
  readonly node: NodeId;
  readonly event: unknown;
}

/** One listener that calls these, and `onTrace` with what programs trace; undefined where there are none. */
export function forEarlier({
  onStep,
  onTravel,
  onTrace,
}: EarlierListeners & { readonly onTrace?: ((event: TraceEvent) => void) | undefined }):
  | HappeningListener
  | undefined {
  if (onStep === undefined && onTravel === undefined && onTrace === undefined) return undefined;
  // A listener takes over the console of the programs, which print all the same here.
  const print = Object.fromEntries(CONSOLE_LEVELS.map((level) => [level, console[level]]));
  return (happening) => {
    if (happening.what === 'console') print[happening.level]!(happening.text);
    const line = onStep && stepLine(happening);
    if (line !== undefined) onStep!(line);
    if (happening.what === 'sent') {
      const { from, to, time, arrives, content } = happening;
      onTravel?.({ from, to, sent: time, arrives, content });
    } else if (happening.what === 'trace') {
      const { time, node, event } = happening;
      onTrace?.({ time, node, event });
    }
  };
}

/** Describes an event that has an effect in the world, in a line; undefined for events that only add details. */
function stepLine(happening: Happening): string | undefined {
  const at = formatDuration(happening.time);
  switch (happening.what) {
    case 'received':
      return `${at} ${named(happening.from)} -> ${named(happening.to)} ${JSON.stringify(happening.content)}`;
    case 'timer':
      return `${at} ${happening.node} timer ${happening.name}`;
    case 'synced':
      return `${at} ${happening.node} synced ${happening.tag}`;
    default:
      return undefined;
  }
}

/** Clients by their processes: `c0`. */
function named(end: Endpoint): string {
  return typeof end === 'number' ? `c${end}` : end;
}
