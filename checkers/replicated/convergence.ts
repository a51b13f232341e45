import type { History } from '../../histories/history.ts';
import type { Key, Nanos } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatTime, formatValue, keySuffix, list } from '../history/describe.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import {
  type FinalReads,
  finalReadsOf,
  type Healing,
  healingOf,
  nodeOfOperation,
} from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { byKey, groupBy, type Operation, operationsOf } from '../history/operations.ts';
import { type CausalStep, overwrittenBy, written } from '../history/overwritten.ts';
import { phrase } from '../history/phrase.ts';

/**
 * Eventual consistency of keyed registers (last writer wins) and sets. Operations: `write` (value; unique),
 * `cas` (value: `[old, new]`), `delete` (a write of null) and `read` (completion value: the value, null at
 * first) for registers; `add` (value: the element) and `read` (completion value: the array of elements) for
 * sets; the key identifies the object.
 *
 * These checks apply once the nemesis has healed all faults (function `heal`) and the last update has
 * completed. *unconverged*: the nodes' last reads differ. *thin-air*: a read returned a value that was never
 * written. *missing*: a node lacks an acknowledged element, or has no value although a write was
 * acknowledged; *lost* if no node has it. *lost-update*: the winning write causally precedes an acknowledged
 * one. The verdict also gives the time from the heal until all reads agreed.
 */
export function convergence(deadline: Deadline = ZERO_DEADLINE): Checker {
  return {
    name: 'convergence',
    about: 'eventual consistency: final reads agree on every node and no acknowledged update is lost',
    looksAt: ['read'],
    covers: ['*'],
    check: (history) => checkConvergence(history, deadline),
  };
}

const FUNCTIONS = new Set(['read', 'write', 'cas', 'delete', 'add']);

/** One object, with its operations and final reads. */
interface Subject {
  readonly history: History;
  readonly findings: Findings;
  readonly key: Key | undefined;
  readonly ops: readonly Operation[];
  readonly finals: FinalReads;
  /** Whether every surviving node has a final read, so that a value that all of them lack is lost. */
  readonly isComplete: boolean;
}

function checkConvergence(history: History, deadline: Deadline): Verdict {
  const findings = new Findings(history);
  const healing = healingOf(history);
  const operations = operationsOf(history).filter((op) => FUNCTIONS.has(op.f));
  const nodes = new Set(operations.map(nodeOfOperation));
  const answered = new Set<string>();
  const gone = permanentlyKilled(history);
  const counts = { keys: 0, keysRead: 0, finalReads: 0 };
  let slowest = 0;
  let early = 0;
  for (const [key, ops] of byKey(operations)) {
    const isSet = ops.some((op) => op.f === 'add');
    const finals = finalReadsOf(history, ops, healing, deadline.within);
    if (finals.all.length === 0 && !healing.faulty) early += finals.early;
    const isComplete = [...nodes].every((node) => finals.byNode.has(node) || gone.has(node));
    const subject = { history, findings, key, ops, finals: healing.faulty ? NO_READS : finals, isComplete };
    counts.keys++;
    counts.finalReads += subject.finals.all.length;
    if (subject.finals.all.length > 0) counts.keysRead++;
    for (const node of subject.finals.byNode.keys()) answered.add(node);
    const content = isSet ? setContent(history) : registerContent;
    reportThinAir(subject, isSet);
    if (isSet) reportMissingElements(subject);
    else reportRegister(subject);
    if (agree(subject, content, isSet)) {
      slowest = Math.max(slowest, convergenceTime(history, subject.finals, healing, content));
    }
  }
  const converged = findings.total('unconverged') === 0 && counts.finalReads > 0;
  const silent = [...nodes].filter((node) => !answered.has(node) && !gone.has(node)).sort();
  const details = {
    healedAt: healing.time ?? null,
    convergenceTime: converged ? slowest : null,
    silentNodes: silent,
  };
  const vacuous =
    early > 0
      ? earlyReadBlindSpots(early, deadline, 'final read')
      : whyVacuous(healing, counts, answered.size, silent);
  return findings.verdict('convergence', {
    compared: { count: counts.finalReads, unit: 'final read' },
    counts,
    vacuous,
    details,
  });
}

const NO_READS: FinalReads = { all: [], byNode: new Map(), after: Number.POSITIVE_INFINITY, early: 0 };

function whyVacuous(
  healing: Healing,
  counts: { keys: number; keysRead: number },
  answered: number,
  silent: readonly string[],
): string[] {
  if (healing.faulty) return ['faults were never healed, so convergence was not checked'];
  if (counts.keysRead === 0)
    return ['no read succeeded after the last update and the last fault, so convergence was not checked'];
  const out: string[] = [];
  if (counts.keysRead < counts.keys)
    out.push(`${counts.keys - counts.keysRead} of ${counts.keys} keys had no final read`);
  if (answered === 1) out.push('all final reads came from one node, so no replicas were compared');
  if (silent.length > 0) out.push(`no final read succeeded on ${list(silent)}`);
  return out;
}

/** Maps a read to a canonical form of its result. */
type Content = (read: Operation) => unknown;

const registerContent: Content = (read) => identity(read.result);

function setContent(history: History): Content {
  return (read) => {
    const ids = elementsOf(history, read).map((element) => JSON.stringify(element));
    return [...new Set(ids)].sort().join();
  };
}

function elementsOf(history: History, read: Operation): readonly unknown[] {
  const value = read.result ?? [];
  if (!Array.isArray(value)) throw malformed(history, read.event, 'an array of elements');
  return value;
}

/** Whether the last reads from all nodes agree; reports a divergence if not. */
function agree({ history, findings, key, finals }: Subject, content: Content, isSet: boolean): boolean {
  const groups = [...groupBy(finals.byNode.values(), content).values()].sort((a, b) => b.length - a.length);
  const [most, fewer] = groups;
  if (most === undefined) return false;
  if (fewer === undefined) return true;
  const explain = () => {
    const answers = groups.map((reads) => {
      const shown = isSet
        ? `${elementsOf(history, reads[0]!).length} elements`
        : formatValue(reads[0]!.result);
      return `${list(reads.map(nodeOfOperation))} ${reads.length === 1 ? 'answers' : 'answer'} ${shown}`;
    });
    const difference = isSet ? `; ${oneDifference(history, most[0]!, fewer[0]!)}` : '';
    return phrase`The final reads${keySuffix(key)} differ:
        ${list(answers)}${difference}. See ${describeOp(history, most[0]!.event)} and ${describeOp(history, fewer[0]!.event)}.`;
  };
  findings.add('unconverged', [most[0]!.event, fewer[0]!.event], explain, key);
  return false;
}

function oneDifference(history: History, a: Operation, b: Operation): string {
  for (const [has, lacks] of [
    [a, b],
    [b, a],
  ] as const) {
    const known = new Set(elementsOf(history, lacks).map(identity));
    const extra = elementsOf(history, has).find((element) => !known.has(identity(element)));
    if (extra !== undefined)
      return `${nodeOfOperation(has)} has ${formatValue(extra)}, which ${nodeOfOperation(lacks)} lacks`;
  }
  return 'they differ';
}

/**
 * Time from the heal (or, without faults, the last update) to the completion of the last final read that
 * disagreed.
 */
function convergenceTime(history: History, finals: FinalReads, healing: Healing, content: Content): Nanos {
  const last = finals.all[finals.all.length - 1]!;
  const agreed = content(last);
  const from = healing.time ?? (finals.after < 0 ? 0 : history.time[finals.after]!);
  let time = 0;
  for (const read of finals.all) if (content(read) !== agreed) time = Math.max(time, read.endTime - from);
  return time;
}

/** Reports each value that was read but that no update can have written. */
function reportThinAir({ history, findings, key, ops }: Subject, isSet: boolean): void {
  const updates = groupBy(
    ops.filter((op) => op.f !== 'read'),
    (op) => identity(written(op)),
  );
  const reported = new Set<unknown>([null]);
  for (const read of ops) {
    if (read.f !== 'read' || read.outcome !== 'ok') continue;
    for (const value of isSet ? elementsOf(history, read) : [read.result]) {
      const id = identity(value);
      const writers = updates.get(id) ?? [];
      if (reported.has(id) || writers.some((op) => op.outcome !== 'fail' && op.begin < read.end)) continue;
      reported.add(id);
      const writer = writers[0];
      const explain = () => {
        const observed = phrase`${describeOp(history, read.event)} returned ${formatValue(value)}, `;
        if (writer === undefined) return phrase`${observed}which no client wrote.`;
        const why = writer.outcome === 'fail' ? 'definitely failed' : 'began only after that';
        return phrase`${observed}but ${describeOp(history, writer.event)} ${why}.`;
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

function reportMissingElements({ history, findings, key, ops, finals, isComplete }: Subject): void {
  const held = new Map<Operation, Set<unknown>>();
  // An element added on a permanently crashed node may be lost with that node.
  const gone = permanentlyKilled(history);
  for (const read of finals.byNode.values()) held.set(read, new Set(elementsOf(history, read).map(identity)));
  for (const add of ops) {
    if (add.f !== 'add' || add.outcome !== 'ok' || gone.has(nodeOfOperation(add))) continue;
    const id = identity(add.argument);
    const without = [...held.keys()].filter((read) => held.get(read)!.has(id) === false);
    if (without.length === 0) continue;
    const explain = () =>
      phrase`${describeOp(history, add.event)} was acknowledged, but the element is missing from the final read
        on ${list(without.map(nodeOfOperation))}: see ${describeOp(history, without[0]!.event)}.`;
    const isLost = isComplete && without.length === held.size;
    findings.add(isLost ? 'lost' : 'missing', [add.event, without[0]!.event], explain, key);
  }
}

function reportRegister(subject: Subject): void {
  const { history, findings, key, ops, finals, isComplete } = subject;
  const writes = ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail');
  const byValue = groupBy(writes, (op) => identity(written(op)));
  for (const [id, reads] of groupBy(finals.byNode.values(), registerContent)) {
    const read = reads[reads.length - 1]!;
    const winners = byValue.get(id) ?? [];
    const acknowledged = writes.findLast((op) => op.outcome === 'ok');
    if (id === null && winners.length === 0 && acknowledged !== undefined) {
      const explain = () =>
        phrase`${describeOp(history, acknowledged.event)} was acknowledged, but the final read returned no value
      on ${list(reads.map(nodeOfOperation))}: see ${describeOp(history, read.event)}.`;
      const isLost = isComplete && reads.length === finals.byNode.size;
      findings.add(isLost ? 'lost' : 'missing', [acknowledged.event, read.event], explain, key);
    }
    // The write that won is known only if the value was written once.
    const chain = winners.length === 1 ? overwrittenBy(winners[0]!, ops) : undefined;
    if (chain !== undefined) reportLostUpdate(subject, read, chain);
  }
}

function reportLostUpdate(
  { history, findings, key }: Subject,
  read: Operation,
  chain: readonly CausalStep[],
): void {
  const lost = chain[chain.length - 1]!.to;
  const events = chain.flatMap((step) => [step.from.event, step.via.event, step.to.event]);
  const explain = () => {
    const steps = chain.map(({ from, via, to }) => {
      const verb = via === from ? 'wrote' : 'read';
      return `process ${to.process} ${verb} ${formatValue(written(from))} and then wrote ${formatValue(written(to))} at ${to.node}`;
    });
    return phrase`${describeOp(history, lost.event)} was acknowledged, but ${formatTime(read.endTime - lost.endTime)} later the final read,
      ${describeOp(history, read.event)}, returned an older value. That value is older because ${list(steps)}.`;
  };
  findings.add('lost-update', [...events, read.event], explain, key);
}
