import type { Checker } from '../checker.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { includes } from '../structures/version-vector.ts';
import { judgeArbitration, type Win } from './arbitration.ts';
import { firstKnowers } from './first-knowers.ts';
import { type Case, replicatedType } from './judge.ts';
import { type Counts, Knowledge } from './knowledge.ts';
import type { Observation } from './observations.ts';

/**
 * Checks a last-writer-wins register (Johnson and Thomas 1975; Shapiro et al. 2011). Operations: `write`
 * (value: unique) and `read`, whose state is the value, initially null.
 *
 * *thin-air*: the replica has delivered no write of the value. *lost*: there is no value, although it has
 * delivered a write. *resurrected*: it has delivered a causally later write. *arbitration*: no total order of
 * the writes explains the winners on all replicas.
 */
export function replicatedRegister(options?: never): Checker {
  requireNoOptions('replicatedRegister', options);
  return replicatedType(
    'replicated-register',
    'a last-writer-wins register shows a causally latest write, and all replicas order writes alike',
    judge,
  );
}

function judge(object: Case): void {
  const knowledge = new Knowledge(object.updates);
  const writes = new Map(object.updates.map(({ op }, u) => [identity(op.argument), u]));
  const knowersOf = firstKnowers(object.updates);
  const wins: Win[] = [];
  for (const observation of object.observations) {
    const counts = knowledge.counts(observation.seen);
    const write = writes.get(identity(observation.state));
    if (write === undefined || !knowledge.includes(counts, write)) {
      reportUnwritten(object, observation, knowledge, counts);
      continue;
    }
    if (knowersOf(object.updates[write]!).some((later) => includes(observation.seen, later)))
      reportReplaced(object, observation, knowledge, counts, write);
    else wins.push({ observation, counts, write });
  }
  judgeArbitration(object, knowledge, wins);
}

/** Reports an observation of a value that no delivered write has, unless an indeterminate write explains it. */
function reportUnwritten(
  { history, findings, key, maybe }: Case,
  observation: Observation,
  knowledge: Knowledge,
  counts: Counts,
): void {
  const { op, state } = observation;
  const id = identity(state);
  if (maybe(observation).some((unsure) => identity(unsure.argument) === id)) return;
  const shows = () => describeOp(history, op.event);
  if (id !== null) {
    const why = `returned ${formatValue(state)}, but its replica had not applied any write of that value`;
    findings.add('thin-air', [op.event], () => phrase`${shows()} ${why}.`, key);
    return;
  }
  const last = knowledge.updates.findLast((_, u) => knowledge.includes(counts, u));
  if (last === undefined) return;
  const explain = () =>
    phrase`${shows()} returned no value, although its replica had applied ${describeOp(history, last.op.event)}.`;
  findings.add('lost', [last.op.event, op.event], explain, key);
}

/** Reports an observation of a write although the replica had delivered a causally later one. */
function reportReplaced(
  { history, findings, key }: Case,
  { op, state }: Observation,
  knowledge: Knowledge,
  counts: Counts,
  write: number,
): void {
  const later = knowledge.updates.find((_, u) => knowledge.includes(counts, u) && knowledge.knew(u, write))!;
  const explain = () =>
    phrase`${describeOp(history, op.event)} returned ${formatValue(state)}, although its replica had applied
      ${describeOp(history, later.op.event)}, which had seen ${formatValue(state)} and overwritten it.`;
  const events = [knowledge.updates[write]!.op.event, later.op.event, op.event];
  findings.add('resurrected', events, explain, key);
}
