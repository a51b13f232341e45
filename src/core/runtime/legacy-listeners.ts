import type { NodeId } from '../faults/fault.ts';
import { CONSOLE_LEVELS, type Endpoint, type Happening, type HappeningListener } from '../world/happening.ts';
import { formatDuration, type Nanos } from '../world/nanos.ts';

/** The listeners of Momus 0.1.0, kept for compatibility. `onHappening` supersedes them. */
export interface EarlierListeners {
  /** Called with a line for each event of a simulated world. */
  readonly onStep?: ((line: string) => void) | undefined;
  /** Called with every message between simulated nodes, and between them and clients, as it is sent. */
  readonly onTravel?: ((travel: Travel) => void) | undefined;
}

/** A message in transit. */
export interface Travel {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly sent: Nanos;
  /** Arrival time, or null if the message is lost. The receiver may have crashed by then. */
  readonly arrives: Nanos | null;
  /** The request, the response, or the message between nodes. */
  readonly content: unknown;
}

/** An event that a node's program traced, or `{ crashed }` with the error that ended it. */
export interface TraceEvent {
  readonly time: Nanos;
  readonly node: NodeId;
  readonly event: unknown;
}

/** Adapts the listeners of Momus 0.1.0 to a `HappeningListener`. Returns undefined if none is given. */
export function adaptLegacyListeners({
  onStep,
  onTravel,
  onTrace,
}: EarlierListeners & { readonly onTrace?: ((event: TraceEvent) => void) | undefined }):
  | HappeningListener
  | undefined {
  if (onStep === undefined && onTravel === undefined && onTrace === undefined) return undefined;
  // Setting a listener captures the programs' console output, so forward it to the real console.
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

/** Formats an event as one line. Returns undefined for events that have no effect in the world. */
function stepLine(happening: Happening): string | undefined {
  const at = formatDuration(happening.time);
  switch (happening.what) {
    case 'received':
      return `${at} ${endpointName(happening.from)} -> ${endpointName(happening.to)} ${JSON.stringify(happening.content)}`;
    case 'timer':
      return `${at} ${happening.node} timer ${happening.name}`;
    case 'synced':
      return `${at} ${happening.node} synced ${happening.tag}`;
    default:
      return undefined;
  }
}

/** Formats an endpoint. A client is named after its process, as in `c0`. */
function endpointName(end: Endpoint): string {
  return typeof end === 'number' ? `c${end}` : end;
}
