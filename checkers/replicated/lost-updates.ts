import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { describeAccess, elementsOf } from '../history/accesses.ts';
import { formatTime, formatValue, keySuffix, list } from '../history/describe.ts';
import { type FinalReads, nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { type CausalStep, observed, overwrittenBy, written } from '../history/overwritten.ts';
import { phrase, type Words } from '../history/phrase.ts';
import type { Replicas } from '../history/replicas.ts';
import { isMismatchedCas, latestOtherValue, reportFalseMismatch } from '../registers/mismatches.ts';

/** One eventually consistent object, with its operations and final reads. */
export interface Subject {
  readonly history: History;
  readonly findings: Findings;
  readonly key: Key | undefined;
  readonly type: 'register' | 'set' | 'list';
  /** The initial value of a register. */
  readonly initial: unknown;
  readonly ops: readonly Operation[];
  readonly finals: FinalReads;
  readonly replicas: Replicas;
  /** Whether every surviving node has a final read, so that a value that all of them lack is lost. */
  readonly isComplete: boolean;
}

/** A counterexample shows this many of a key's latest updates. */
const MAX_UPDATES = 6;

/** Checks that reads return only what was written, and that the final reads reflect every acknowledged update. */
export function checkUpdates(subject: Subject): void {
  reportThinAir(subject);
  reportMismatch(subject);
  if (subject.type === 'register') reportRegister(subject);
  else reportElements(subject);
}

/** Reports an anomaly whose counterexample has the `proof` and the updates that matter for it. If replicas differ, it has each node's final read. */
export function reportWithUpdates(
  { history, findings, key, type, ops, finals }: Subject,
  kind: AnomalyName,
  proof: readonly Operation[],
  explain: () => Words,
): void {
  const updates = ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail');
  const results = proof
    .filter(({ f }) => f === 'read')
    .map((read) => new Set((type === 'register' ? [read.result] : elementsOf(history, read)).map(identity)));
  // For each read, the last update that only this read reflects.
  const winners = results.flatMap(
    (result) =>
      updates.findLast((op) =>
        results.every((other) => other.has(identity(written(op))) === (other === result)),
      ) ?? [],
  );
  const reads = kind === 'missing' || kind === 'unconverged' ? finals.byNode.values() : [];
  const shown = [...proof, ...reads, ...winners, ...(type === 'set' ? [] : updates.slice(-MAX_UPDATES))];
  findings.add(
    kind,
    shown.sort((a, b) => a.begin - b.begin).map(({ event }) => event),
    explain,
    key,
  );
}

function reportThinAir({ history, findings, key, type, initial, ops, finals }: Subject): void {
  const updates = groupBy(
    ops.filter((op) => op.f !== 'read'),
    (op) => identity(written(op)),
  );
  const reported = new Set<unknown>(type === 'register' ? [identity(initial)] : []);
  const finalReads = new Set(finals.all);
  for (const read of ops) {
    if (read.outcome !== 'ok' || observed(read) === undefined) continue;
    // Aborted reads are a matter of isolation, as long as the aborted write disappears in the end.
    const mayBeDirty = history.fName(read.begin) === 'txn' && !finalReads.has(read);
    for (const value of type === 'register' ? [observed(read)] : elementsOf(history, read)) {
      const id = identity(value);
      const writers = updates.get(id) ?? [];
      if (
        reported.has(id) ||
        writers.some((op) => (mayBeDirty || op.outcome !== 'fail') && op.begin < read.end)
      )
        continue;
      reported.add(id);
      const writer = writers[0];
      const explain = () => {
        const seen = phrase`${describeAccess(history, read)} ${read.f === 'cas' ? 'found' : 'returned'} ${formatValue(value)}, `;
        if (writer === undefined) return phrase`${seen}which no client wrote.`;
        const why = writer.outcome === 'fail' ? 'definitely failed' : 'began only after that';
        return phrase`${seen}but ${describeAccess(history, writer)} ${why}.`;
      };
      findings.add(
        'thin-air',
        writer === undefined ? [read.event] : [writer.event, read.event],
        explain,
        key,
      );
    }
  }
}

/** A replica may be arbitrarily stale, so a mismatch is false only if the register cannot have had another value yet. */
function reportMismatch({ history, findings, initial, ops }: Subject): void {
  const mismatches = ops.filter((op) => isMismatchedCas(history, op));
  if (mismatches.length === 0) return;
  const otherValueUntil = latestOtherValue(
    ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail'),
    initial,
  );
  const wrong = mismatches.find((cas) => otherValueUntil(cas) === undefined);
  if (wrong !== undefined) reportFalseMismatch(history, findings, wrong);
}

function reportElements({ history, findings, key, type, ops, finals, isComplete }: Subject): void {
  const held = new Map<Operation, Map<unknown, unknown[]>>();
  for (const read of finals.byNode.values()) held.set(read, groupBy(elementsOf(history, read), identity));
  const reads = [...held.keys()];
  for (const add of ops) {
    if (add.f !== 'add' && add.f !== 'append') continue;
    const copiesIn = (read: Operation) => held.get(read)!.get(identity(add.argument))?.length ?? 0;
    const element = () =>
      type === 'set' ? 'the element' : `element ${formatValue(add.argument)}${keySuffix(key)}`;
    const repeating = type === 'list' && reads.find((read) => copiesIn(read) > 1);
    if (repeating)
      findings.add(
        'duplicated',
        [add.event, repeating.event],
        () => phrase`${describeAccess(history, repeating)} has ${element()} ${copiesIn(repeating)} times.`,
        key,
      );
    const without = reads.filter((read) => copiesIn(read) === 0);
    if (add.outcome !== 'ok' || without.length === 0) continue;
    const explain = () =>
      phrase`${describeAccess(history, add)} was acknowledged, but ${element()} is missing from the final read
        on ${list(without.map(nodeOfOperation))}: see ${describeAccess(history, without[0]!)}.`;
    const isLost = isComplete && without.length === held.size;
    const others = isLost ? [] : reads.filter((read) => read !== without[0]);
    findings.add(
      isLost ? 'lost' : 'missing',
      [add, ...others, without[0]!].map(({ event }) => event),
      explain,
      key,
    );
  }
}

function reportRegister(subject: Subject): void {
  const { history, ops, finals, isComplete, initial, replicas } = subject;
  const writes = ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail');
  const byValue = groupBy(writes, (op) => identity(written(op)));
  const acknowledged = writes.findLast((op) => op.outcome === 'ok');
  const overwritten: [read: Operation, chain: readonly CausalStep[]][] = [];
  /** The final reads whose value may be the latest. */
  const current: Operation[] = [];
  for (const [id, reads] of groupBy(finals.byNode.values(), ({ result }) => identity(result))) {
    const read = reads.at(-1)!;
    const winners = byValue.get(id) ?? [];
    if (id === identity(initial) && winners.length === 0 && acknowledged !== undefined) {
      const explain = () =>
        phrase`${describeAccess(history, acknowledged)} was acknowledged, but the final read returned
          ${id === null ? 'no value' : 'the initial value'} on ${list(reads.map(nodeOfOperation))}: see ${describeAccess(history, read)}.`;
      const isLost = isComplete && reads.length === finals.byNode.size;
      reportWithUpdates(subject, isLost ? 'lost' : 'missing', [acknowledged, read], explain);
    }
    if (winners.length === 0) continue;
    // Several deletions write the same value. An update is lost only if each of them was overwritten.
    if (
      winners.length > MAX_WINNERS ||
      winners.some((winner) => overwrittenBy(winner, ops, replicas) === undefined)
    )
      current.push(...reads);
    else overwritten.push([read, overwrittenBy(winners.at(-1)!, ops, replicas)!]);
  }
  for (const [read, chain] of overwritten) reportLostUpdate(subject, read, chain, current);
}

/** Each possible winner costs a pass over the key's operations. */
const MAX_WINNERS = 100;

/** The update is only *missing* from a replica if other replicas have `current` values. */
function reportLostUpdate(
  subject: Subject,
  read: Operation,
  chain: readonly CausalStep[],
  current: readonly Operation[],
): void {
  const { history } = subject;
  const lost = chain.at(-1)!.to;
  const did = (op: Operation) =>
    op.f === 'delete' ? 'deleted the key' : `wrote ${formatValue(written(op))}`;
  const explain = () => {
    const steps = chain.map(({ from, via, to }) => {
      const first = via === from ? did(from) : `read ${formatValue(written(from))}`;
      return `process ${to.process} ${first} and then ${did(to)}${to.node === undefined ? '' : ` at ${to.node}`}`;
    });
    const others =
      current.length === 0
        ? ''
        : ` The update is not lost: the final read on ${list(current.map(nodeOfOperation))} is up to date.`;
    return phrase`${describeAccess(history, lost)} was acknowledged, but ${formatTime(read.endTime - lost.endTime)} later the final
      read, ${describeAccess(history, read)}, returned an older value. That value is older because ${list(steps)}.${others}`;
  };
  reportWithUpdates(
    subject,
    current.length === 0 ? 'lost-update' : 'missing',
    [...chain.flatMap(({ from, via, to }) => [from, via, to]), read],
    explain,
  );
}
