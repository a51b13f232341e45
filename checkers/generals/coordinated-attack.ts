import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { healingOf } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireDeadline } from '../known-options.ts';
import { type Decisions, decisionsAbout, decisionsOf } from './decisions.ts';

/**
 * Checks that two generals attack together or not at all (Gray 1978). Operations: `plan` (key: the battle)
 * and `log` (completion value: the node's decisions so far, as `[battle, "attack"]`).
 *
 * *lone-attack*: one node attacks, and another has not decided to by the deadline after the last fault.
 * *validity*: a node attacks in a battle that had not been planned. *no-attack* (only with a deadline): no
 * node attacks, although the battle was planned after all faults had healed.
 */
export function coordinatedAttack(deadline?: Deadline): Checker {
  requireDeadline('coordinatedAttack', deadline);
  return {
    name: 'coordinated-attack',
    about: 'coordinated attack: all nodes attack in a battle that somebody planned, or none does',
    looksAt: ['plan', 'log'],
    check: (history) => checkAttacks(history, deadline),
  };
}

function checkAttacks(history: History, given: Deadline | undefined): Verdict {
  const findings = new Findings(history);
  const deadline = given ?? ZERO_DEADLINE;
  const logs = decisionsOf(history, deadline.within);
  const plans = operationsOf(history).filter(({ f, outcome }) => f === 'plan' && outcome !== 'fail');
  const planned = new Map<unknown, number>();
  for (const { key, begin } of plans) if (!planned.has(identity(key))) planned.set(identity(key), begin);
  const battles = new Set<unknown>();
  for (const attacker of logs) {
    for (const [id, { subject }] of attacker.of) {
      battles.add(id);
      reportLoneAttack(findings, logs, attacker, id, subject);
      if ((planned.get(id) ?? Number.POSITIVE_INFINITY) < attacker.read.end) continue;
      const explain = () =>
        phrase`${nameOp(history, attacker.read.event, 'read of the log')} shows that ${attacker.node} had decided to attack in battle ${formatValue(subject)}.
          But no client had proposed that battle by then.`;
      findings.add('validity', [attacker.read.event], explain, undefined, () => ({
        entries: decisionsAbout(id, attacker),
      }));
    }
  }
  const finals = logs.filter(({ final }) => final);
  const healed = healingOf(history).index;
  const due = given === undefined || finals.length < 2 ? [] : plans.filter(({ begin }) => begin > healed);
  for (const plan of due)
    if (plan.outcome === 'ok' && !battles.has(identity(plan.key)))
      reportNoAttack(history, findings, finals, plan);

  const early = logs.filter((log) => log.early).length;
  const vacuous = earlyReadBlindSpots(early, deadline, 'final log');
  if (battles.size === 0) vacuous.push('no node decided to attack');
  if (early === 0 && finals.length < 2) vacuous.push('fewer than two nodes reported their decisions');
  const counts = { plans: plans.length, battles: battles.size };
  return findings.verdict('coordinated-attack', {
    compared: { count: battles.size, unit: 'attack' },
    counts,
    vacuous,
  });
}

function reportLoneAttack(
  findings: Findings,
  logs: readonly Decisions[],
  attacker: Decisions,
  id: unknown,
  battle: unknown,
): void {
  const other = logs.find(({ final, of }) => final && !of.has(id));
  if (other === undefined) return;
  const explain = () =>
    `In battle ${formatValue(battle)}, ${attacker.node} decided to attack, but at the end of the run ` +
    `${other.node} still had not.`;
  findings.add('lone-attack', [attacker.read.event, other.read.event], explain, undefined, () => ({
    entries: decisionsAbout(id, attacker, other),
  }));
}

function reportNoAttack(
  history: History,
  findings: Findings,
  finals: readonly Decisions[],
  plan: Operation,
): void {
  const explain = () =>
    phrase`${nameOp(history, plan.event, 'request')} proposed battle ${formatValue(plan.key)} after all faults had ended, but no node decided to attack.`;
  findings.add(
    'no-attack',
    [plan.event, ...finals.map(({ read }) => read.event)],
    explain,
    undefined,
    () => ({
      entries: [],
    }),
  );
}
