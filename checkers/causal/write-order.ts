import { joined, type Phrase, phrase } from '../history/phrase.ts';
import { cyclicComponents, Edges, shortCycle } from '../structures/digraph.ts';
import { type Context, firstViolation, type SessionGuarantee } from './guarantee-violations.ts';
import { type Narration, type RequiredWrite, readBefore, requiredText } from './missed-write.ts';
import { overwritingOf } from './overwriting.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import { NONE } from './visible-writes.ts';
import { writesByKey } from './writes-by-key.ts';

/** Why `write` precedes the write `next`: `read` had to see it but returned `next`, or else the writer of `next` had read or made it. */
export interface WriteStep extends RequiredWrite {
  readonly next: number;
  readonly read?: number;
  readonly guarantee?: SessionGuarantee;
}

/** The estimated memory per edge, including the graph and its search. */
const BYTES_PER_EDGE = 40;

/**
 * Checks that one order of the writes satisfies these guarantees in all sessions, as Terry et al. (1994) assume. Returns a
 * cycle of constraints, `too-large` if they exceed `maxBytes`, or undefined. Each session alone must satisfy the guarantees.
 *
 * The order keeps each session's writes to a key in order, and puts the write that a read returned after the other writes
 * that the read had to see. Only writes-follow-reads also puts a write after the writes that its session had read.
 */
export function writeOrderCycle(
  guarantees: readonly SessionGuarantee[],
  sessions: Sessions,
  maxBytes = Infinity,
): WriteStep[] | 'too-large' | undefined {
  const writes = writesByKey(sessions);
  const overwriting = overwritingOf(sessions, writes);
  const constraints = new Constraints(sessions, writes.slotOf);
  const { edges, reads } = constraints;
  const ends: number[] = [];
  for (const guarantee of guarantees) {
    const context = { guarantee, sessions, writes, overwriting, visible: constraints };
    for (let reader = 0; reader < sessions.count; reader++) {
      firstViolation(reader, context);
      if (edges.count * BYTES_PER_EDGE > maxBytes) return 'too-large';
    }
    ends.push(edges.count);
  }
  const firstPair = edges.count;
  if (guarantees.includes('writes-follow-reads'))
    for (const [i, from] of overwriting.from.entries())
      edges.add(writes.writes[from]!, writes.writes[overwriting.to[i]!]!);
  const firstInSession = edges.count;
  for (const [i, write] of writes.writes.entries())
    if (i > 0 && writes.slotOf[writes.writes[i - 1]!] === writes.slotOf[write])
      edges.add(writes.writes[i - 1]!, write);

  const graph = edges.graph(constraints.nodes);
  const [component] = cyclicComponents(graph);
  if (component === undefined) return undefined;
  const isWrite = (node: number) => node < sessions.size;
  const isFree = (edge: number) => !isWrite(graph.to[edge]!) || graph.label[edge]! >= firstInSession;
  const cycle = shortCycle(graph, component, isFree)
    .map((edge) => graph.label[edge]!)
    .filter((edge) => isWrite(edges.to[edge]!));
  // A run of steps within a session becomes one step.
  const kept = cycle.filter(
    (edge, i) => edge < firstInSession || cycle[(i + 1) % cycle.length]! < firstInSession,
  );
  return kept.map((edge, i) => {
    const [write, next] = [edges.to[kept.at(i - 1)!]!, edges.to[edge]!];
    if (edge >= firstInSession) return { write, next };
    if (edge >= firstPair) return { write, next, writerRead: readBefore(sessions, next, write) };
    const [read, guarantee] = [reads[edge]!, guarantees[ends.findIndex((end) => edge < end)]!];
    const required = whyRequired(write, sessions.session[read]!, {
      guarantee,
      sessions,
      writes,
      overwriting,
    });
    return { ...required, next, read, guarantee };
  });
}

/** The writes of one key that a session must see. Only the last write of each writer is kept. */
interface Required {
  readonly bySlot: Map<number, number>;
  /** The slots whose writes `hub` does not follow yet. */
  readonly changed: Set<number>;
  /** An auxiliary node that follows all these writes, so that a read needs only one edge. */
  hub: number;
}

/** Turns the scans of the sessions into a graph. Its nodes are the operations, followed by the hubs. */
class Constraints {
  readonly edges = new Edges();
  /** The read that implies each edge. */
  readonly reads: number[] = [];
  nodes: number;
  private readonly sessions: Sessions;
  private readonly slotOf: Int32Array;
  private readonly byKey = new Map<number, Required>();

  constructor(sessions: Sessions, slotOf: Int32Array) {
    this.sessions = sessions;
    this.slotOf = slotOf;
    this.nodes = sessions.size;
  }

  enter(): void {
    this.byKey.clear();
  }

  demand(write: number): void {
    const [key, slot] = [this.sessions.key[write]!, this.slotOf[write]!];
    let required = this.byKey.get(key);
    if (required === undefined)
      this.byKey.set(key, (required = { bySlot: new Map(), changed: new Set(), hub: NONE }));
    if ((required.bySlot.get(slot) ?? NONE) >= write) return;
    required.bySlot.set(slot, write);
    required.changed.add(slot);
  }

  compare(read: number): undefined {
    const [key, returned] = [this.sessions.key[read]!, this.sessions.writer[read]!];
    const required = this.byKey.get(key);
    if (required === undefined || returned === INITIAL) return;
    const { bySlot, changed } = required;
    const add = (from: number, to: number) => {
      this.reads[this.edges.add(from, to)] = read;
    };
    if (bySlot.get(this.slotOf[returned]!) === returned) {
      // The hub would put the write after itself. From now on, the write stands for the other required writes.
      for (const write of bySlot.values()) if (write !== returned) add(write, returned);
      this.byKey.delete(key);
      this.demand(returned);
      return;
    }
    if (changed.size > 0) {
      const hub = this.nodes++;
      if (required.hub !== NONE) add(required.hub, hub);
      for (const slot of changed) add(bySlot.get(slot)!, hub);
      changed.clear();
      required.hub = hub;
    }
    add(required.hub, returned);
  }
}

/** Scans a session again, for the operations that first made it see `write`. */
function whyRequired(write: number, reader: number, context: Omit<Context, 'visible'>): RequiredWrite {
  const { guarantee, sessions } = context;
  let reasons: (number | undefined)[] | undefined;
  const demand = (demanded: number, _now: number, ...because: number[]) => {
    if (demanded === write) reasons ??= because.map((op) => (op === NONE ? undefined : op));
  };
  firstViolation(reader, { ...context, visible: { enter() {}, demand, compare: () => undefined } });
  const [a, b] = reasons!;
  if (guarantee !== 'writes-follow-reads') return { write, seenBy: a, later: b };
  return b === undefined
    ? { write, seenBy: a, writerRead: readBefore(sessions, write) }
    : { write, seenBy: b, writerRead: a, later: sessions.writer[b] };
}

/** The operations on which a cycle depends, each once. */
export function operationsOf(cycle: readonly WriteStep[]): number[] {
  const all = cycle.flatMap(({ write, writerRead, later, seenBy, read }) => [
    write,
    writerRead,
    later,
    seenBy,
    read,
  ]);
  return [...new Set(all)].filter((op) => op !== undefined);
}

/** Explains a cycle, step by step. */
export function writeOrderText(narration: Narration, cycle: readonly WriteStep[]): Phrase {
  const { did, value } = narration;
  const steps = cycle.map((step) => {
    const { write, next, read, writerRead, seenBy } = step;
    const order = `${value(next)} is newer than ${value(write)}`;
    if (read === undefined) return phrase`${did(writerRead ?? write)}, and later ${did(next)}, so ${order}.`;
    const why = requiredText(narration, step);
    return read === seenBy ? phrase`${why} So ${order}.` : phrase`${why} Then ${did(read)}, so ${order}.`;
  });
  return phrase`${joined(steps, ' ')} No order of the writes satisfies all of these processes.`;
}
