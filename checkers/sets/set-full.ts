import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, formatTime, formatValue } from '../history/describe.ts';
import { finalReadsOf, healingOf, markedFinalReads } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { quantiles } from '../structures/quantiles.ts';
import { divergenceOf } from './diverged-reads.ts';
import { type LagReporter, lagReporter } from './lagging-replicas.ts';
import { ADDS, type Element, elementStatus, followElements, knownBy, staleLatency } from './set-elements.ts';

/** Options of `setFull`. */
export interface SetFullOptions {
  /**
   * Whether an element must be visible as soon as it is known, so that stale reads are violations. Default
   * false.
   */
  readonly linearizable?: boolean;
  /**
   * Whether the later-invoked of two concurrent reads decides if an element is present, as in Jepsen. An
   * element may then be lost when two nodes' final reads differ. Default false: an element that either read
   * saw is not lost.
   */
  readonly lastCallDecides?: boolean;
}

/**
 * Tracks every element of a set (Jepsen's `set-full`). Operations: `add` or `broadcast` (value: the element;
 * key: which set, if there are several) and `read` (completion value: the array of all elements).
 *
 * An element is known once its add was acknowledged or a read that saw it has completed. If a read that
 * begins after that misses the element, it is *stale* if a later or concurrent read sees it again, *missing* if only
 * the final read of another node has it, and *lost* otherwise.
 * Staleness is a violation only with `linearizable`. *never-read*: no read shows whether it is
 * present. *duplicated*: it appears twice in one read. *unexpected*: it was read although it was never added,
 * its add failed, or its add had not begun. *unconverged*: reads that the history marks as final differ. If the nodes'
 * last reads differ without such marks, that is a blind spot.
 *
 * Elements with a `remove` may be missing at any time, so they are not tracked.
 */
export function setFull(options: SetFullOptions = {}): Checker {
  requireKnownOptions('setFull', options, { linearizable: 0, lastCallDecides: 0 });
  const { linearizable = false, lastCallDecides = false } = options;
  return {
    name: 'set-full',
    about: 'follows each element of a set: lost, stale, duplicated, unexpected, never read',
    looksAt: [...ADDS, 'read'],
    check: (history) => checkSets(history, { linearizable, lastCallDecides }),
  };
}

export const MAY_HAVE_DIVERGED =
  'the last reads of the nodes differ, so the replicas may have diverged; the checker convergence requires them to agree';

function checkSets(history: History, { linearizable, lastCallDecides }: Required<SetFullOptions>): Verdict {
  const findings = new Findings(history);
  const counts = { adds: 0, acknowledged: 0, reads: 0, stable: 0, neverRead: 0, stale: 0 };
  const latencies: number[] = [];
  const unfinished: (Key | undefined)[] = [];
  const healing = healingOf(history);
  let mayHaveDiverged = false;
  let sets = 0;
  let unfollowed = 0;
  for (const [key, ops] of operationsByKey(history, [...ADDS, 'remove', 'read'])) {
    sets++;
    const removed = new Set(
      ops.filter((op) => op.f === 'remove' && op.outcome !== 'fail').map((op) => identity(op.argument)),
    );
    for (const op of ops) {
      if (ADDS.includes(op.f)) counts.adds++;
      else if (op.f === 'remove') continue;
      else if (op.outcome === 'ok') counts.reads++;
    }
    const reportLag = lagReporter(history, findings, key, ops);
    for (const element of followElements(history, ops)) {
      if (element.ack !== undefined) counts.acknowledged++;
      reportInvalidReads(history, findings, key, element);
      if (element.adds.length === 0) continue;
      if (removed.has(identity(element.value))) {
        unfollowed++;
        continue;
      }
      const fate = elementStatus(element, lastCallDecides);
      if (fate === 'lost') reportLost(history, findings, key, element, reportLag);
      else if (fate === 'never-read') counts.neverRead++;
      else counts.stable++;
      const latency = staleLatency(element);
      if (fate !== 'stable' || latency === 0) continue;
      latencies.push(latency);
      if (linearizable) reportStale(history, findings, key, element, latency);
      else counts.stale++;
    }
    if (!hasFinalRead(ops)) unfinished.push(key);
    const marked = markedFinalReads(history, ops);
    const lastReads =
      marked ?? finalReadsOf(history, ops, healing).all.filter(({ node }) => node !== undefined);
    const divergence = findings.any
      ? undefined
      : divergenceOf(
          history,
          ops.filter(({ f }) => ADDS.includes(f)),
          lastReads,
        );
    if (marked === undefined) mayHaveDiverged ||= divergence !== undefined;
    else if (divergence)
      findings.add(
        'unconverged',
        divergence.events,
        () => phrase`The final reads differ: ${divergence.text}.`,
        key,
      );
  }
  const vacuous: string[] = [];
  if (mayHaveDiverged) vacuous.push(MAY_HAVE_DIVERGED);
  if (sets === 0) vacuous.push('no client performed an add or a read');
  if (unfollowed > 0)
    vacuous.push(
      `${count(unfollowed, 'element')} could not be checked, because this checker ignores elements that a client removes; use --model set to check removals`,
    );
  if (unfinished.length > 0) vacuous.push(describeUnfinished(unfinished, sets));
  return findings.verdict('set-full', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
    details: { staleLatency: quantiles(latencies) },
  });
}

function reportInvalidReads(
  history: History,
  findings: Findings,
  key: Key | undefined,
  element: Element,
): void {
  const value = formatValue(element.value);
  const { duplicated, unexpected } = element;
  if (duplicated !== undefined) {
    const { read, times } = duplicated;
    const ops = [...element.adds.slice(0, 4).map((add) => add.event), read.event];
    const explain = () => phrase`${describeOp(history, read.event)} contains ${value} ${times} times.`;
    findings.add('duplicated', ops, explain, key);
  }
  if (unexpected !== undefined) {
    const add = element.adds[0] ?? element.failed;
    const explain = () => {
      const observation = phrase`${describeOp(history, unexpected.event)} contains ${value}, `;
      if (add === undefined) return phrase`${observation}which no client added.`;
      const why = add === element.failed ? 'definitely failed' : 'began only after that';
      return phrase`${observation}but ${describeOp(history, add.event)} ${why}.`;
    };
    findings.add(
      'unexpected',
      add === undefined ? [unexpected.event] : [add.event, unexpected.event],
      explain,
      key,
    );
  }
}

function reportLost(
  history: History,
  findings: Findings,
  key: Key | undefined,
  element: Element,
  reportLag: LagReporter,
): void {
  const missed = element.lastMissed!;
  if (reportLag(element.value, element.adds.slice(0, 1), missed)) return;
  const known = howKnown(history, element);
  const explain = () =>
    phrase`${known.sentence()}, but ${describeOp(history, missed.event)}, which began after that,
      does not contain ${formatValue(element.value)}, and neither does any later read.`;
  findings.add('lost', [...known.ops, missed.event], explain, key, () => ({
    guarantee:
      knownBy(element) === element.ack ? undefined : 'An element that has been read must not disappear.',
  }));
}

function reportStale(
  history: History,
  findings: Findings,
  key: Key | undefined,
  element: Element,
  latency: number,
): void {
  const missed = element.lastMissed!;
  const seen = element.lastSeen!;
  const known = howKnown(history, element);
  const explain = () =>
    phrase`${known.sentence()}, but ${describeOp(history, missed.event)}, which began ${formatTime(latency)} after
      that, does not contain ${formatValue(element.value)}. The element was not lost: ${describeOp(history, seen.event)} contains it.`;
  findings.add('stale', [...known.ops, missed.event, seen.event], explain, key);
}

function howKnown(history: History, element: Element): { ops: number[]; sentence: () => Phrase } {
  const known = knownBy(element)!;
  if (known === element.ack) {
    return {
      ops: [known.event],
      sentence: () => phrase`${describeOp(history, known.event)} was acknowledged`,
    };
  }
  const add = element.adds[0]!;
  return {
    ops: [add.event, known.event],
    sentence: () =>
      phrase`${describeOp(history, known.event)} saw the element of ${describeOp(history, add.event)}`,
  };
}

/** Whether a successful read began after the last acknowledged add had completed. */
function hasFinalRead(ops: readonly Operation[]): boolean {
  let lastAck = -1;
  let lastRead = -1;
  for (const op of ops) {
    if (op.outcome !== 'ok') continue;
    if (ADDS.includes(op.f)) lastAck = Math.max(lastAck, op.end);
    else if (op.f === 'read') lastRead = op.begin;
  }
  return lastRead > lastAck;
}

function describeUnfinished(keys: readonly (Key | undefined)[], sets: number): string {
  const missing = 'no successful read began after the last acknowledged add';
  if (sets === 1 && keys[0] === undefined) return `${missing}, so lost elements could go unnoticed`;
  return `${missing} in ${keys.length} of ${count(sets, 'set')}, such as key ${formatValue(keys[0])}, so lost elements could go unnoticed`;
}
