import type { History } from '../../histories/history.ts';
import { INVOKE, type Nanos, NEMESIS } from '../../histories/op.ts';
import type { Operation } from './operations.ts';

/** The point at which all faults were healed. */
export interface Healing {
  /** Index of the completion of the last `heal`, or -1 if there is none. */
  readonly index: number;
  /** Time of that event, if any. */
  readonly time: Nanos | undefined;
  /** Whether a fault was injected after the last heal, in which case liveness is not required. */
  readonly faulty: boolean;
}

/**
 * Finds the last `heal`. Any other nemesis invocation counts as a fault. Nemesis events without an invocation, such as
 * a world's reports of its own lag, are ignored.
 */
export function healingOf(history: History): Healing {
  const healCode = history.fCode('heal');
  let healed = -1;
  let lastFault = -1;
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const invoked = history.type[i] === INVOKE;
    if (history.f[i] !== healCode) lastFault = invoked ? i : lastFault;
    else if (!invoked) healed = i;
  }
  return {
    index: healed,
    time: healed < 0 ? undefined : history.time[healed],
    faulty: lastFault > healed,
  };
}

/** The final reads of one object. */
export interface FinalReads {
  /** Successful reads that began at least `within` ns after both the heal and the completion of the last update. */
  readonly all: readonly Operation[];
  /** Number of reads that began after the heal and the last update, but too soon to count. */
  readonly early: number;
  /** The last final read on each node. */
  readonly byNode: ReadonlyMap<string, Operation>;
  /** Index of the event after which reads are final. */
  readonly after: number;
}

/**
 * Finds the final reads of one object: the reads that began at least `within` ns after the heal and the last update.
 * `ops` must be in invocation order. Every operation except `read` counts as an update.
 */
export function finalReadsOf(
  history: History,
  ops: readonly Operation[],
  healing: Healing,
  within: Nanos = 0,
): FinalReads {
  let after = healing.index;
  for (const op of ops) if (op.f !== 'read') after = Math.max(after, op.begin, history.pair[op.begin]!);
  const earliestStart = (after < 0 ? 0 : history.time[after]!) + within;
  const laterReads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok' && op.begin > after);
  const all = laterReads.filter((op) => op.startTime >= earliestStart);
  const byNode = new Map(all.map((read) => [nodeOfOperation(read), read]));
  return { all, byNode, after, early: laterReads.length - all.length };
}

/** Returns the successful reads that the history marks as final, or undefined if it marks none. */
export function markedFinalReads(history: History, ops: readonly Operation[]): Operation[] | undefined {
  const marked = ops.filter(
    (op) => op.f === 'read' && (history.marks(op.begin)?.final ?? history.marks(op.event)?.final) === true,
  );
  return marked.length === 0 ? undefined : marked.filter(({ outcome }) => outcome === 'ok');
}

/** Returns the node that an operation ran on. If the history names no node, each process counts as a node. */
export function nodeOfOperation(op: Operation): string {
  return op.node ?? `process ${op.process}`;
}
