import type { History } from '../histories/history.ts';
import type { Key } from '../histories/op.ts';
import type { Checker, OnlineChecker, Verdict } from './checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from './deadline.ts';
import { Findings } from './findings.ts';
import { count, describeOp, formatValue, nameOp } from './history/describe.ts';
import { permanentlyKilled } from './history/faulty-nodes.ts';
import { healingOf, nodeOfOperation } from './history/final-reads.ts';
import { identity } from './history/identity.ts';
import { groupBy, type Operation, operationsByKey } from './history/operations.ts';
import { joined, type Phrase, phrase } from './history/phrase.ts';
import { requireDeadline, requireKnownOptions } from './known-options.ts';
import { PeriodicChecker } from './online.ts';

/** Options of `consensus`. */
export interface ConsensusOptions {
  /** Deadline for a decision. By default there is none, and an undecided proposal is only a warning. */
  readonly termination?: Deadline;
}

const FUNCTIONS = ['propose'];

/**
 * Consensus on one value for each key (Chandra and Toueg, Unreliable failure detectors, 1996, uniform consensus).
 * Operations: `propose` (value: the proposed value; completion value: the decided one; key: which decision).
 *
 * *agreement*: two nodes decided different values. *integrity*: one node decided two different values.
 * *validity*: a node decided a value that had not been proposed yet; failed proposals do not count.
 * *termination*: a node received a proposal after the last heal and never decided. If the history names no
 * nodes, each process counts as a node.
 */
export function consensus(options: ConsensusOptions = {}): Checker {
  requireKnownOptions('consensus', options, { termination: 0 });
  requireDeadline('consensus', options.termination);
  const { termination } = options;
  return {
    name: 'consensus',
    about: 'consensus: all nodes decide the same proposed value for each key',
    looksAt: FUNCTIONS,
    covers: ['*'],
    check: (history) => checkConsensus(history, termination),
    // With a deadline, a node that has not responded yet may still do so.
    ...(termination === undefined ? { online: rechecked } : {}),
  };
}

function rechecked(this: Checker): OnlineChecker {
  return new PeriodicChecker(this, 'key');
}

function checkConsensus(history: History, termination: Deadline | undefined): Verdict {
  const findings = new Findings(history);
  const healing = healingOf(history);
  const due = (healing.time ?? 0) + (termination ?? ZERO_DEADLINE).within;
  const gone = permanentlyKilled(history);
  let early = 0;
  const counts = { decisions: 0, contested: 0, proposals: 0, answers: 0, undecided: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    counts.proposals += ops.length;
    const answers = ops.filter((op) => op.outcome === 'ok').sort((a, b) => a.end - b.end);
    counts.answers += answers.length;
    if (answers.length > 0) counts.decisions++;
    if (new Set(ops.map((op) => identity(op.argument))).size > 1) counts.contested++;
    reportDisagreement(history, findings, answers);
    reportChangedDecisions(history, findings, answers);
    reportUnproposed(history, findings, ops, answers);
    const after = ops.filter((op) => !healing.faulty && op.begin > healing.index);
    for (const [node, attempts] of groupBy(after, nodeOfOperation)) {
      if (gone.has(node)) continue;
      if (attempts.some((op) => op.outcome === 'ok' || history.pair[op.begin]! < 0)) continue;
      counts.undecided++;
      if (!attempts.some((op) => op.startTime >= due)) early++;
      else if (termination !== undefined) reportUndecided(history, findings, attempts);
    }
  }
  const vacuous = [
    ...whyVacuous(counts, termination !== undefined),
    ...earlyReadBlindSpots(early, termination ?? ZERO_DEADLINE, 'last proposal'),
  ];
  return findings.verdict('consensus', {
    compared: { count: counts.answers, unit: 'answer' },
    counts,
    vacuous,
  });
}

function whyVacuous(
  { proposals, decisions, contested, undecided }: Readonly<Record<string, number>>,
  termination: boolean,
): string[] {
  if (proposals === 0) return ['no value was proposed'];
  if (decisions === 0) return ['no value was decided'];
  const out: string[] = [];
  if (contested === 0) out.push('no two proposals for the same key differed, so agreement was not tested');
  if (undecided! > 0 && !termination)
    out.push(
      `${count(undecided!, 'proposal')} got no decision after all faults had ended, but this checker does not check termination`,
    );
  return out;
}

/** For each decided value after the first, reports two nodes that disagree. */
function reportDisagreement(history: History, findings: Findings, answers: readonly Operation[]): void {
  const [decided, ...others] = [...groupBy(answers, (op) => identity(op.result)).values()];
  for (const rivals of others) {
    const pair = onTwoNodes(decided!, rivals);
    if (pair === undefined) continue;
    const explain = () => {
      return phrase`Two values were decided${forKey(pair[0].key)}. ${both(history, pair)}.`;
    };
    findings.add('agreement', eventsOf(pair), explain, pair[0].key);
  }
}

function onTwoNodes(as: readonly Operation[], bs: readonly Operation[]): [Operation, Operation] | undefined {
  const a = as[0]!;
  const b = bs[0]!;
  const elsewhere = (op: Operation) => nodeOfOperation(op) !== nodeOfOperation(a);
  const otherB = bs.find(elsewhere);
  if (otherB !== undefined) return [a, otherB];
  const otherA = as.find(elsewhere);
  return otherA === undefined ? undefined : [otherA, b];
}

/** Reports each node that decided a second, different value. */
function reportChangedDecisions(history: History, findings: Findings, answers: readonly Operation[]): void {
  for (const [node, own] of groupBy(answers, nodeOfOperation)) {
    const [first, ...others] = [...groupBy(own, (op) => identity(op.result)).values()];
    for (const other of others) {
      const pair = [first![0]!, other[0]!] as const;
      const explain = () => phrase`${node} decided twice${forKey(pair[0].key)}. ${both(history, pair)}.`;
      findings.add('integrity', eventsOf(pair), explain, pair[0].key);
    }
  }
}

function reportUnproposed(
  history: History,
  findings: Findings,
  proposals: readonly Operation[],
  answers: readonly Operation[],
): void {
  const byValue = groupBy(proposals, (op) => identity(op.argument));
  const reported = new Set<unknown>();
  for (const answer of answers) {
    const id = identity(answer.result);
    const same = byValue.get(id) ?? [];
    if (reported.has(id) || same.some((op) => op.outcome !== 'fail' && op.begin < answer.end)) continue;
    reported.add(id);
    const proposal = same[0];
    const explain = () => {
      const observation = phrase`${decisionText(history, answer)}${forKey(answer.key)}, `;
      if (proposal === undefined) return phrase`${observation}but no client proposed that value.`;
      const why = proposal.outcome === 'fail' ? 'definitely failed' : 'began only after that';
      return phrase`${observation}but ${nameOp(history, proposal.event, `proposal of ${formatValue(proposal.argument)}`)} ${why}.`;
    };
    findings.add(
      'validity',
      eventsOf(proposal === undefined ? [answer] : [proposal, answer]),
      explain,
      answer.key,
    );
  }
}

function reportUndecided(history: History, findings: Findings, attempts: readonly Operation[]): void {
  const last = attempts[attempts.length - 1]!;
  const explain = () =>
    phrase`After the last fault, ${nodeOfOperation(last)} received ${count(attempts.length, 'proposal')}${forKey(last.key)} and returned no
      decision. The last proposal was ${describeOp(history, last.event)}.`;
  findings.add('termination', [last.event], explain, last.key);
}

function both(history: History, pair: readonly Operation[]): Phrase {
  return joined(
    pair.map((op) => decisionText(history, op)),
    ', but ',
  );
}

function decisionText(history: History, op: Operation): Phrase {
  const noun = `proposal of ${formatValue(op.argument)}`;
  return phrase`${nameOp(history, op.event, noun)} returned the decision ${formatValue(op.result)}`;
}

function eventsOf(ops: readonly Operation[]): number[] {
  return ops.map((op) => op.event);
}

function forKey(key: Key | undefined): string {
  return key === undefined ? '' : ` for key ${formatValue(key)}`;
}
