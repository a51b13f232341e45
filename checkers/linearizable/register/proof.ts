import type { History } from '../../../histories/history.ts';
import { FAIL } from '../../../histories/op.ts';
import type { Anomaly, Edge } from '../../checker.ts';
import type { AnomalyName } from '../../glossary/anomalies.ts';
import { counterexample } from '../../glossary/guarantees.ts';
import { describeOp, formatValue, keySuffix } from '../../history/describe.ts';
import { identity } from '../../history/identity.ts';
import { joined, listed, type Phrase, phrase, sentences, type Words } from '../../history/phrase.ts';
import { NEVER } from '../intervals.ts';
import type { Chains, ClusterViolation } from './chains.ts';
import { READ, type RegisterOperations, writerOf } from './encode.ts';
import type { Covered } from './failed-cas.ts';
import type { Returned } from './lost.ts';
import { minimalEvidence } from './minimal-evidence.ts';
import type { ChainOrder, Zone, ZoneViolation } from './zones.ts';

export type RegisterViolation = ClusterViolation | ZoneViolation | Covered;

/** A register's data, as needed to describe a violation. */
export interface RegisterFacts {
  readonly history: History;
  /** The prefix of the register's operations that shows the violation, and all its operations. */
  readonly ops: RegisterOperations;
  readonly whole: RegisterOperations;
  readonly chains: Chains;
  readonly values: readonly unknown[];
}

/** Builds the counterexample for a violation, with as few events as possible. */
export function proveRegister(evidence: RegisterFacts, violation: RegisterViolation): Anomaly {
  switch (violation.kind) {
    case 'thin-air':
    case 'future':
      return withoutSource(evidence, violation.reader);
    case 'double-cas':
      return doubleCas(evidence, violation.first, violation.second);
    case 'cycle':
      return casCycle(evidence, violation.clusters);
    case 'chain-order':
      return chainOrder(evidence, violation);
    case 'overlap':
      return overlap(evidence, violation.a, violation.b);
    case 'covered':
      return coveredCas(evidence, violation);
  }
}

/** The event that represents `op` in a counterexample: its completion, or its invocation if it is pending. */
function eventOf({ ops }: RegisterFacts, op: number): number {
  return ops.ret[op] === NEVER ? ops.call[op]! : ops.ret[op]!;
}

function describe({ history, ops }: RegisterFacts, op: number): Phrase {
  return describeOp(history, ops.call[op]!);
}

function value({ values }: RegisterFacts, id: number): string {
  return formatValue(values[id]);
}

function anomaly(
  evidence: RegisterFacts,
  kind: AnomalyName,
  ops: readonly number[],
  all: readonly Words[],
  more: Pick<Anomaly, 'edges' | 'witnesses'> = {},
): Anomaly {
  const events = [...new Set(ops.filter((op) => op >= 0))].map((op) => eventOf(evidence, op));
  const { key } = evidence.ops;
  return {
    kind,
    ...counterexample('nonlinearizable', ...all),
    ops: events,
    ...(key === undefined ? {} : { key }),
    ...more,
  };
}

/** Describes a read of a value that was written only later, or never. */
function withoutSource(evidence: RegisterFacts, reader: number): Anomaly {
  const { history, ops, whole, values } = evidence;
  const id = ops.value[reader]!;
  const saw = phrase`${describe(evidence, reader)} saw the value ${value(evidence, id)}`;
  const event = eventOf(evidence, reader);
  const key = ops.key === undefined ? {} : { key: ops.key };
  const writer = whole.call[writerOf(whole, id)];
  if (writer !== undefined) {
    const text = phrase`${saw}, but completed before the only write of that value, ${describeOp(history, writer)}, began.`;
    return { kind: 'future-read', ...counterexample('nonlinearizable', text), ops: [event, writer], ...key };
  }
  const failed = failedWrite(evidence, values[id]);
  if (failed < 0)
    return {
      kind: 'thin-air-read',
      ...counterexample('nonlinearizable', phrase`${saw}, which no client wrote.`),
      ops: [event],
      ...key,
    };
  const text = phrase`${saw}, but the only attempt to write that value, ${describeOp(history, failed)}, definitely failed.`;
  return {
    kind: 'failed-write-read',
    ...counterexample('nonlinearizable', text),
    ops: [failed, event],
    ...key,
  };
}

/** The completion of a failed operation that would have installed `wanted`, or -1. */
function failedWrite({ history, ops }: RegisterFacts, wanted: unknown): number {
  const name = identity(wanted);
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== FAIL || history.pair[i]! < 0) continue;
    const call = history.pair[i]!;
    if (history.key(call) !== ops.key || history.fName(call) === 'read') continue;
    const argument = history.value(call);
    const installed = history.fName(call) === 'cas' && Array.isArray(argument) ? argument[1] : argument;
    if (identity(installed) === name) return i;
  }
  return -1;
}

function doubleCas(evidence: RegisterFacts, first: number, second: number): Anomaly {
  const id = evidence.ops.value[first]!;
  const writer = evidence.chains.writer[evidence.chains.ofValue[id]!]!;
  const once =
    writer < 0
      ? `${value(evidence, id)} was the initial value and was never written again`
      : phrase`${value(evidence, id)} was written only once, by ${describe(evidence, writer)}`;
  return anomaly(
    evidence,
    'lost-update',
    [writer, first, second],
    [
      phrase`${describe(evidence, first)} and ${describe(evidence, second)} both found ${value(evidence, id)} and succeeded.`,
      phrase`But ${once}, so only one of them can have seen it.`,
    ],
  );
}

function casCycle(evidence: RegisterFacts, clusters: readonly number[]): Anomaly {
  const ops = clusters.map((c) => evidence.chains.writer[c]!);
  const edges = clusters.map((c, i): Edge => {
    const next = ops[(i + 1) % ops.length]!;
    const text = phrase`${describe(evidence, next)} saw ${value(evidence, evidence.chains.value[c]!)}, which only ${describe(evidence, ops[i]!)} wrote.`;
    return {
      from: eventOf(evidence, ops[i]!),
      to: eventOf(evidence, next),
      kind: 'wr',
      text: sentences(text).message,
    };
  });
  const text = [
    phrase`Each of these operations expected a value that only another of them wrote: ${listed(ops.map((op) => describe(evidence, op)))}.`,
    'So none of them can have taken effect first.',
  ];
  return anomaly(evidence, 'cas-cycle', ops, text, { edges });
}

/** The compare-and-sets that lead from cluster `from` of a chain to a later one. */
function linksBetween({ chains }: RegisterFacts, from: number, to: number): number[] {
  const links: number[] = [];
  for (let c = to; c !== from; c = chains.previous[c]!) links.push(chains.writer[c]!);
  return links.reverse();
}

function chainOrder(evidence: RegisterFacts, { early, from, late, to }: ChainOrder): Anomaly {
  const { chains } = evidence;
  const links = linksBetween(evidence, to, from);
  const old = value(evidence, chains.value[to]!);
  const replaced = phrase`The value ${old} was overwritten by ${listed(links.map((op) => describe(evidence, op)))}`;
  const seen = links.includes(early)
    ? ', which'
    : phrase`. ${describe(evidence, early)} saw the newer value, and`;
  return anomaly(
    evidence,
    evidence.ops.kind[late] === READ ? 'stale-read' : 'nonlinearizable',
    [...links, early, late],
    [
      phrase`${replaced}${seen} completed before ${describe(evidence, late)} began.`,
      `Yet that ${evidence.history.fName(evidence.ops.call[late]!)} still saw ${old}, although no client wrote ${old} again.`,
    ],
  );
}

function overlap(evidence: RegisterFacts, x: Zone, y: Zone): Anomaly {
  const [old, young] = oldAndYoung(evidence.ops, x, y);
  const shortOld = shortened(evidence, old, young);
  const [fewOld, fewYoung] = minimalEvidence(evidence, shortOld, shortened(evidence, young, shortOld));
  // Known findings list the kind, so it does not depend on the order of the explanation.
  const kind = evidence.ops.kind[fewOld.last] === READ ? 'stale-read' : 'nonlinearizable';
  return overlapAnomaly(evidence, kind, ...inWriteOrder(evidence, fewOld, fewYoung));
}

/**
 * Swaps the zones if real time proves that `young` came first. This happens when a correct read overtakes a slow stale
 * read. The counterexample keeps its first and last event, on which finding IDs depend.
 */
function inWriteOrder(evidence: RegisterFacts, old: Zone, young: Zone): [old: Zone, young: Zone] {
  const { ops, chains } = evidence;
  if (old.first < 0) return [old, young];
  const { call, ret } = ops;
  const established = young.first < 0 ? -1 : ret[young.first]!;
  const later = [old.first, chains.writer[old.firstCluster]!].find(
    (op) => op >= 0 && call[op]! > established,
  );
  if (later === undefined) return [old, young];
  const canOmitLast = old.firstCluster === old.lastCluster && ret[old.last]! < eventOf(evidence, young.last);
  return [young, canOmitLast ? { ...old, last: later } : old];
}

/** Returns the two values whose order the violation contradicts, if it involves exactly two. */
export function returnedValue(
  { ops, chains }: RegisterFacts,
  violation: RegisterViolation,
): Returned | undefined {
  if (violation.kind === 'chain-order')
    return { older: chains.value[violation.to]!, newer: chains.value[chains.next[violation.to]!]! };
  if (violation.kind !== 'overlap') return undefined;
  const [old, young] = oldAndYoung(ops, violation.a, violation.b);
  return { older: chains.value[old.lastCluster]!, newer: chains.value[young.firstCluster]! };
}

/** The zone with the later last invocation is presumed to be the old zone. See `inWriteOrder` for the exception. */
function oldAndYoung({ call }: RegisterOperations, x: Zone, y: Zone): [old: Zone, young: Zone] {
  return call[x.last]! > call[y.last]! ? [x, y] : [y, x];
}

/** Narrows the zone to a single cluster, if that is enough to contradict `other`. */
function shortened({ ops, chains }: RegisterFacts, zone: Zone, other: Zone): Zone {
  const { firstCluster, lastCluster } = zone;
  if (firstCluster === lastCluster) return zone;
  const first = chains.first[lastCluster]!;
  if (ops.ret[first]! < ops.call[other.last]!) return { ...zone, first, firstCluster: lastCluster };
  const last = chains.last[firstCluster]!;
  const over = other.first < 0 ? -1 : ops.ret[other.first]!;
  return last >= 0 && ops.call[last]! > over ? { ...zone, last, lastCluster: firstCluster } : zone;
}

/**
 * Describes an overlap: the old chain came first, then the young chain, and then `old.last` observed the old
 * chain again.
 */
function overlapAnomaly(evidence: RegisterFacts, kind: AnomalyName, old: Zone, young: Zone): Anomaly {
  const before = value(evidence, evidence.chains.value[old.lastCluster]!);
  const after = value(evidence, evidence.chains.value[young.firstCluster]!);
  const stale = evidence.ops.kind[old.last] === READ;
  const links = [...chainLinks(evidence, old), ...chainLinks(evidence, young)];
  const proof = [old.first, young.last, young.first, old.last, ...links];
  const core = proof.length;
  const then =
    young.first === young.last
      ? `That ${evidence.history.fName(evidence.ops.call[young.first]!)}`
      : describe(evidence, young.first);
  const text = [
    firstHalf(evidence, old, young),
    phrase`${then} completed before ${describe(evidence, old.last)} began,`,
    stale && links.length === 0
      ? `yet that read returned ${before}, which no client had written again.`
      : `so the value ${before} is newer than ${after}.`,
    ...(links.length === 0 ? [] : [linkSentence(evidence, links)]),
    ...writers(evidence, [old, young], proof),
    ...(stale && links.length === 0
      ? []
      : ['No value was written twice, so no order satisfies all of this.']),
  ];
  const witnesses = proof.slice(core).map((op) => eventOf(evidence, op));
  const more = witnesses.length === 0 ? {} : { witnesses };
  return anomaly(evidence, kind, proof, text, more);
}

function firstHalf(evidence: RegisterFacts, old: Zone, young: Zone): Phrase {
  const early = value(evidence, evidence.chains.value[old.firstCluster]!);
  const late = value(evidence, evidence.chains.value[young.lastCluster]!);
  if (old.first < 0) {
    return phrase`The register${keySuffix(evidence.ops.key)} initially held ${early}, and later ${late}, as shown by ${describe(evidence, young.last)}.`;
  }
  return phrase`${describe(evidence, old.first)} completed before ${describe(evidence, young.last)} began, so the value ${late} is newer than ${early}.`;
}

function chainLinks(evidence: RegisterFacts, { firstCluster, lastCluster }: Zone): number[] {
  const { chains } = evidence;
  for (let c = firstCluster; c >= 0; c = chains.next[c]!) {
    if (c === lastCluster) return linksBetween(evidence, firstCluster, lastCluster);
  }
  return linksBetween(evidence, lastCluster, firstCluster);
}

function linkSentence(evidence: RegisterFacts, links: readonly number[]): Phrase {
  return phrase`But ${joined(
    links.map(
      (op) =>
        phrase`${describe(evidence, op)} succeeded, so it directly replaced ${value(evidence, evidence.ops.value[op]!)}`,
    ),
    ', and ',
  )}, with no other value in between.`;
}

/** Describes the writers of values that the counterexample only reads, and adds them to `proof`. */
function writers(evidence: RegisterFacts, zones: readonly Zone[], proof: number[]): Phrase[] {
  const named: Phrase[] = [];
  for (const { firstCluster, lastCluster } of zones) {
    for (const cluster of new Set([firstCluster, lastCluster])) {
      const writer = evidence.chains.writer[cluster]!;
      if (writer < 0 || proof.includes(writer)) continue;
      proof.push(writer);
      named.push(
        phrase`Only ${describe(evidence, writer)} wrote ${value(evidence, evidence.chains.value[cluster]!)}.`,
      );
    }
  }
  return named;
}

function coveredCas(evidence: RegisterFacts, { failed, before, after }: Covered): Anomaly {
  const [blamed, ...earlier] = failed as [number, ...number[]];
  const expected = value(evidence, evidence.ops.value[blamed]!);
  const since =
    before < 0 ? 'it initially held' : phrase`${describe(evidence, before)} shows that it already held`;
  const text = [
    phrase`${describe(evidence, blamed)} reported a mismatch, so the register must have held a value other than ${expected} at some point during that operation.`,
    after < 0
      ? phrase`But ${since} ${expected}, and no other write can have taken effect before the cas completed.`
      : phrase`But ${since} ${expected} before the cas, and ${describe(evidence, after)} shows that it still did afterwards.`,
    ...(earlier.length === 0
      ? []
      : [
          phrase`The operation cannot have taken effect earlier, because of the mismatches of ${listed(earlier.map((op) => describe(evidence, op)))}.`,
        ]),
  ];
  return anomaly(evidence, 'false-mismatch', [before, ...failed, after], text);
}
