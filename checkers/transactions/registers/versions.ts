import { OK } from '../../../histories/op.ts';
import { firstIndex } from '../../../src/core/binary-search.ts';
import type { Findings } from '../../findings.ts';
import { joined, type Phrase, phrase } from '../../history/phrase.ts';
import { components } from '../graph/components.ts';
import { GraphBuilder, WW } from '../graph/graph.ts';
import type { KnownOrder } from '../input/known-order.ts';
import { events, isFinalWrite, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom } from '../input/reads-from.ts';
import { keyOf, keyText, readText, txnName, valueText, wroteText } from '../wording.ts';

/** Assumptions about individual registers, independent of the transactional model. */
export interface KeyAssumptions {
  /** Each register is linearizable on its own, so its version order respects real time. */
  readonly linearizableKeys?: boolean | undefined;
  /** Each register is sequentially consistent on its own, so its version order respects each process's order. */
  readonly sequentialKeys?: boolean | undefined;
}

/** The known order of the versions of registers. */
export interface RegisterOrder {
  readonly isKnown: KnownOrder;
  /** Pairs of writers of a key, each with the newer write. The rest of the order follows by transitivity. */
  readonly pairs: readonly (readonly [older: number, newer: number, write: number])[];
}

/** Derives version orders from the assumptions. Keys whose order is cyclic are reported and excluded. */
export function registerOrder(
  txns: Transactions,
  readsFrom: ReadsFrom,
  { linearizableKeys, sequentialKeys }: KeyAssumptions,
  findings: Findings,
): RegisterOrder {
  const orders: RegisterOrder[] = [];
  if (linearizableKeys) orders.push(realTimeOrder(txns, readsFrom, findings));
  if (sequentialKeys) orders.push(processOrder(txns, readsFrom, findings));
  return {
    isKnown: (key, a, b) => orders.some((order) => order.isKnown(key, a, b)),
    pairs: orders.flatMap((order) => order.pairs),
  };
}

/**
 * The version that micro-operation `o` read or installed: its write, `ops + key` for the initial version, or
 * -1.
 */
function versionOf(txns: Transactions, { source, committed }: ReadsFrom, o: number): number {
  if (txns.opKind[o] === WRITE) return committed[txns.opTxn[o]!] === 1 && isFinalWrite(txns, o) ? o : -1;
  if (source[o] === NONE) return -1;
  return source[o] === INITIAL ? txns.opKind.length + txns.opKey[o]! : source[o]!;
}

/**
 * Orders versions by real time: A is older than B if a transaction that wrote or read A completed before one
 * that wrote or read B began. Every cycle in this order contains a pair of versions that are each older than
 * the other (Gibbons and Korach 1997).
 */
function realTimeOrder(txns: Transactions, readsFrom: ReadsFrom, findings: Findings): RegisterOrder {
  const ops = txns.opKind.length;
  const firstEnd = new Float64Array(ops + txns.keyNames.length).fill(Number.POSITIVE_INFINITY);
  const lastBegin = new Float64Array(ops + txns.keyNames.length).fill(-1);
  const byKey: number[][] = txns.keyNames.map(() => []);
  for (let o = 0; o < ops; o++) {
    const version = versionOf(txns, readsFrom, o);
    if (version < 0) continue;
    const t = txns.opTxn[o]!;
    if (version === o) byKey[txns.opKey[o]!]!.push(o);
    if (txns.status[t] === OK && version < ops)
      firstEnd[version] = Math.min(firstEnd[version]!, txns.complete[t]!);
    lastBegin[version] = Math.max(lastBegin[version]!, txns.invoke[t]!);
  }
  const unusable = new Set<number>();
  const pairs: (readonly [number, number, number])[] = [];
  const isOlder = (a: number, b: number) => firstEnd[a]! < lastBegin[b]!;
  byKey.forEach((versions, key) => {
    versions.sort((a, b) => firstEnd[a]! - firstEnd[b]!);
    const clash = clashOf(versions, ops + key, firstEnd, lastBegin);
    if (clash !== undefined) {
      unusable.add(key);
      reportClash(txns, readsFrom, clash, isOlder, findings);
      return;
    }
    for (const newer of versions) {
      for (const older of nearestOlder(versions, newer, firstEnd, lastBegin)) {
        pairs.push([txns.opTxn[older]!, txns.opTxn[newer]!, newer]);
      }
    }
  });
  const finalWrite = (t: number, key: number) => {
    for (let o = txns.firstOp[t + 1]! - 1; o >= txns.firstOp[t]!; o--) {
      if (txns.opKind[o] === WRITE && txns.opKey[o] === key) return o;
    }
    return -1;
  };
  return {
    pairs,
    isKnown: (key, a, b) => !unusable.has(key) && isOlder(finalWrite(a, key), finalWrite(b, key)),
  };
}

/** Finds two versions that are each older than the other. `versions` must be sorted by `firstEnd`. */
function clashOf(
  versions: readonly number[],
  initial: number,
  firstEnd: Float64Array,
  lastBegin: Float64Array,
): readonly [number, number] | undefined {
  const first = versions[0];
  if (first !== undefined && firstEnd[first]! < lastBegin[initial]!) return [first, initial];
  /** The version with the greatest `lastBegin` so far. */
  let latest = -1;
  for (const version of versions) {
    // Each of the two is older than the other.
    if (latest >= 0 && firstEnd[version]! < lastBegin[latest]! && firstEnd[latest]! < lastBegin[version]!) {
      return [latest, version];
    }
    if (latest < 0 || lastBegin[version]! > lastBegin[latest]!) latest = version;
  }
  return undefined;
}

/** Returns the immediate predecessors of `newer` in the real-time order. */
function nearestOlder(
  versions: readonly number[],
  newer: number,
  firstEnd: Float64Array,
  lastBegin: Float64Array,
): number[] {
  const count = firstIndex(0, versions.length, (i) => firstEnd[versions[i]!]! >= lastBegin[newer]!);
  const out: number[] = [];
  let latestBegin = -1;
  for (let i = count - 1; i >= 0; i--) {
    const older = versions[i]!;
    if (older === newer) continue;
    if (firstEnd[older]! < latestBegin) break;
    out.push(older);
    latestBegin = Math.max(latestBegin, lastBegin[older]!);
  }
  return out;
}

function reportClash(
  txns: Transactions,
  readsFrom: ReadsFrom,
  [a, b]: readonly [number, number],
  isOlder: (a: number, b: number) => boolean,
  findings: Findings,
): void {
  const { ended: endedA, began: beganA } = extremes(txns, readsFrom, a);
  const { ended: endedB, began: beganB } = extremes(txns, readsFrom, b);
  const shows = (end: number, begin: number) =>
    phrase`${describeAccess(txns, end)} and completed. Afterwards, ${describeAccess(txns, begin)}, so ${valueText(txns, begin)} is newer than
      ${valueText(txns, end)}`;
  const proofs = [shows(endedA, beganB), ...(isOlder(b, a) ? [shows(endedB, beganA)] : [])];
  const ops = [endedA, beganB, ...(isOlder(b, a) ? [endedB, beganA] : [])];
  findings.add(
    'cyclic-versions',
    events(
      txns,
      ops.map((o) => txns.opTxn[o]!),
    ),
    () =>
      phrase`${joined(proofs, '. But ')}${proofs.length === 1 ? '. But no version can be older than the initial one' : ''}. So the versions of
        ${keyText(txns, endedA)} have no linearizable order.`,
    keyOf(txns, endedA),
  );
}

/**
 * Among the accesses to a version, returns the micro-operations of the first transaction to complete and of
 * the last to begin.
 */
function extremes(
  txns: Transactions,
  readsFrom: ReadsFrom,
  version: number,
): { ended: number; began: number } {
  let ended = -1;
  let began = -1;
  for (let o = 0; o < txns.opKind.length; o++) {
    if (versionOf(txns, readsFrom, o) !== version) continue;
    const t = txns.opTxn[o]!;
    if (began < 0 || txns.invoke[t]! > txns.invoke[txns.opTxn[began]!]!) began = o;
    if (txns.status[t] !== OK) continue;
    if (ended < 0 || txns.complete[t]! < txns.complete[txns.opTxn[ended]!]!) ended = o;
  }
  return { ended, began };
}

function describeAccess(txns: Transactions, o: number): Phrase {
  const name = txnName(txns, txns.opTxn[o]!);
  return phrase`${name} ${txns.opKind[o] === READ ? readText(txns, o) : wroteText(txns, o)}`;
}

/** Orders versions by process order: A is older than B if a process wrote or read A before B. */
function processOrder(txns: Transactions, readsFrom: ReadsFrom, findings: Findings): RegisterOrder {
  const ops = txns.opKind.length;
  const builder = new GraphBuilder(ops + txns.keyNames.length);
  const pairs: (readonly [number, number, number])[] = [];
  const last = new Map<number, number>();
  for (let o = 0; o < ops; o++) {
    const version = versionOf(txns, readsFrom, o);
    if (version < 0) continue;
    const slot = txns.session[txns.opTxn[o]!]! * txns.keyNames.length + txns.opKey[o]!;
    const before = last.get(slot);
    last.set(slot, version);
    if (version < ops) builder.edge(ops + txns.opKey[o]!, version, WW, o);
    if (before === undefined || before === version) continue;
    builder.edge(before, version, WW, o);
    if (before < ops && version < ops) pairs.push([txns.opTxn[before]!, txns.opTxn[version]!, version]);
  }
  const size = ops + txns.keyNames.length;
  const graph = builder.build(new Int32Array(size).fill(-1), new Int32Array(size).fill(size));
  const unusable = new Set<number>();
  const keyOfVersion = (version: number) => (version < ops ? txns.opKey[version]! : version - ops);
  for (const component of components(graph, { kinds: WW, session: false, realtime: false })) {
    const inside = new Set(component);
    const shown = [...component].flatMap((v) => {
      const found: number[] = [];
      for (let e = graph.first[v]!; e < graph.first[v + 1]!; e++) {
        if (inside.has(graph.to[e]!)) found.push(graph.witness[e]!);
      }
      return found;
    });
    unusable.add(keyOfVersion(component[0]!));
    findings.add(
      'cyclic-versions',
      events(
        txns,
        shown.map((o) => txns.opTxn[o]!),
      ),
      () =>
        phrase`Each process must see the versions of ${keyText(txns, shown[0]!)} in one order that starts with the initial value.
        No such order explains these accesses: ${joined(
          [...new Set(shown)].sort((a, b) => a - b).map((o) => describeAccess(txns, o)),
          '; ',
        )}.`,
      keyOf(txns, shown[0]!),
    );
  }
  const usable = pairs.filter(([, , write]) => !unusable.has(txns.opKey[write]!));
  const known = new Set(usable.map(([a, b, write]) => `${txns.opKey[write]}:${a}:${b}`));
  return { pairs: usable, isKnown: (key, a, b) => known.has(`${key}:${a}:${b}`) };
}
