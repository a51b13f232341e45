import type { Findings } from '../../findings.ts';
import { phrase } from '../../history/phrase.ts';
import { Fan } from '../graph/fan.ts';
import { type Graph, GraphBuilder, GUESSED, RW, WR, WW } from '../graph/graph.ts';
import { eventOf, events, firstWrite, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { sessionSuccessors } from '../input/sessions.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { keyOf, readText, txnName, writeName, wroteText } from '../wording.ts';
import { elementWrite, externalLength, type ListVersions } from './versions.ts';

/**
 * Builds the dependency graph for list transactions (Adya 1999, section 3.1). Lists only grow, so a committed
 * append that is missing from the longest read follows all appends in that read. The order among such appends
 * is unknown.
 */
export function listDependencies(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  findings: Findings,
): Graph {
  const builder = new GraphBuilder(txns.size, edgesExpected(txns));
  const nextCommitted = versionOrder(txns, versions, builder);
  const tails = unseenAppends(txns, versions, builder);
  const { first, writer, ordered, committed } = versions;
  for (let o = 0; o < txns.opKind.length; o++) {
    if (txns.opKind[o] !== READ) continue;
    const reader = txns.opTxn[o]!;
    const length = externalLength(txns, writes, versions, o);
    const sourceWrite = length === 0 ? -1 : elementWrite(txns, writes, versions, o, length - 1);
    const source = sourceWrite < 0 ? -1 : txns.opTxn[sourceWrite]!;
    if (source >= 0 && committed[source] === 1) builder.edge(source, reader, WR, o);
    if (ordered[txns.opKey[o]!] === 0) continue;
    addAntiDependencies(o, reader, source, length);
  }
  return builder.build(sessionSuccessors(txns, committed), txns.after);

  /** Adds the anti-dependencies of a read of the first `length` elements. `source` appended the last of these elements. */
  function addAntiDependencies(o: number, reader: number, source: number, length: number): void {
    const key = txns.opKey[o]!;
    const end = first[key + 1]!;
    let i = nextCommitted[first[key]! + length + key]!;
    // Reading an intermediate state of `source` is a separate anomaly (G1b), not a dependency on its later
    // appends.
    while (i < end && txns.opTxn[writer[i]!] === source) i = nextCommitted[i + 1 + key]!;
    if (i < end) {
      const overwriter = txns.opTxn[writer[i]!]!;
      builder.edge(reader, overwriter, RW, o);
      if (overwriter !== reader) checkLostUpdate(o, reader, writer[i]!);
      return;
    }
    const tail = tails.get(key);
    if (tail === undefined || (tail.members.size === 1 && tail.members.has(source))) return;
    tail.fan.edges(reader, RW, o);
    if (!tail.members.has(reader)) return;
    if (tail.updater < 0 || txns.opTxn[tail.updater] === reader) tail.updater = o;
    else lostUpdate(tail.updater, o, firstWrite(txns, reader, key));
  }

  /** Reports a lost update where `reader` had not seen the append `other`, and appended to the list after it. */
  function checkLostUpdate(o: number, reader: number, other: number): void {
    const own = firstWrite(txns, reader, txns.opKey[o]!);
    if (own < 0 || (versions.position[own]! >= 0 && versions.position[own]! < versions.position[other]!))
      return;
    lostUpdate(other, o, own);
  }

  function lostUpdate(other: number, o: number, own: number): void {
    const members = [txns.opTxn[other]!, txns.opTxn[o]!];
    const wrote = txns.opKind[other] === WRITE ? other : firstWrite(txns, members[0]!, txns.opKey[o]!);
    findings.add(
      'lost-update',
      events(txns, members),
      () =>
        phrase`${txnName(txns, members[1]!)} ${readText(txns, o)} and then ${wroteText(txns, own)}, so its write must directly follow the
          version that it read. But ${writeName(txns, wrote)}, which ${txnName(txns, members[1]!)} had not seen, comes first.`,
      keyOf(txns, o),
    );
  }
}

/** Estimates the number of edges: two per read (wr and rw) and one per write (ww). */
function edgesExpected({ opKind }: Transactions): number {
  let edges = 0;
  for (let o = 0; o < opKind.length; o++) edges += opKind[o] === READ ? 2 : 1;
  return edges;
}

/**
 * Adds ww edges between consecutive committed appends of each list. Returns, for each position, the next
 * committed version at or after it. Each key has one extra entry for its end, so version `i` has the index `i
 * + key`.
 */
function versionOrder(
  txns: Transactions,
  { first, writer, ordered, committed }: ListVersions,
  builder: GraphBuilder,
): Int32Array {
  const keys = first.length - 1;
  const nextCommitted = new Int32Array(writer.length + keys);
  for (let key = 0; key < keys; key++) {
    let following = first[key + 1]!;
    nextCommitted[following + key] = following;
    for (let i = first[key + 1]! - 1; i >= first[key]!; i--) {
      const write = writer[i]!;
      if (write >= 0 && committed[txns.opTxn[write]!] === 1) {
        if (following < first[key + 1]! && ordered[key] === 1) {
          const later = writer[following]!;
          builder.edge(txns.opTxn[write]!, txns.opTxn[later]!, WW, later);
        }
        following = i;
      }
      nextCommitted[i + key] = following;
    }
  }
  return nextCommitted;
}

/** A key's tail: the committed transactions whose appends to the key appear in no read. */
interface Tail {
  readonly fan: Fan;
  readonly members: ReadonlySet<number>;
  /** The first read of the last known version by a transaction that then appended; -1 when there is none yet. */
  updater: number;
}

/** Collects each key's tail, and orders it after the last version that was read. */
function unseenAppends(txns: Transactions, versions: ListVersions, builder: GraphBuilder): Map<number, Tail> {
  const { first, writer, position, ordered, committed } = versions;
  const members = new Map<number, Set<number>>();
  for (let o = 0; o < txns.opKind.length; o++) {
    if (txns.opKind[o] !== WRITE || position[o]! >= 0 || committed[txns.opTxn[o]!] === 0) continue;
    const key = txns.opKey[o]!;
    if (ordered[key] === 0) continue;
    let unseen = members.get(key);
    if (unseen === undefined) members.set(key, (unseen = new Set()));
    unseen.add(txns.opTxn[o]!);
  }
  const tails = new Map<number, Tail>();
  for (const [key, unseen] of members) {
    const fan = new Fan(builder, [...unseen]);
    guessOrder(txns, key, [...unseen], builder);
    tails.set(key, { fan, members: unseen, updater: -1 });
    let last = first[key + 1]! - 1;
    while (last >= first[key]! && (writer[last]! < 0 || committed[txns.opTxn[writer[last]!]!] === 0)) last--;
    if (last >= first[key]!) fan.edges(txns.opTxn[writer[last]!]!, WW, writer[last]!);
  }
  return tails;
}

/** Guesses that unread appends took effect in the order of their completions. */
function guessOrder(txns: Transactions, key: number, unseen: number[], builder: GraphBuilder): void {
  unseen.sort((a, b) => eventOf(txns, a) - eventOf(txns, b));
  for (let i = 1; i < unseen.length; i++)
    builder.edge(unseen[i - 1]!, unseen[i]!, GUESSED, firstWrite(txns, unseen[i]!, key));
}
