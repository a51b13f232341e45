import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { faultyNodes } from '../history/faulty-nodes.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireDeadline } from '../known-options.ts';
import { type Decisions, decisionsAbout, decisionsOf } from './decisions.ts';

/** The decision of a general who received no order (Lamport, Shostak and Pease 1982, section 3). */
const DEFAULT = 'retreat';

/**
 * Interactive consistency among honest nodes (Lamport, Shostak and Pease 1982, IC1 and IC2). Operations:
 * `command` (value: the order; completion value: `{ council }`, which names the decision), `log` (completion
 * value: the node's decisions so far, as `[council, decision]`); a node that received nothing for a council
 * counts as deciding `retreat`. A node that ever lied, died or lost its disk is not judged, nor are the
 * orders that it gave. A node that has still not decided `within` (ns) after the last fault and order has
 * received nothing.
 *
 * *agreement*: two honest nodes decided differently. *validity*: an honest node decided otherwise than an
 * honest commander had ordered.
 */
export function byzantineAgreement(deadline: Deadline = ZERO_DEADLINE): Checker {
  requireDeadline('byzantineAgreement', deadline);
  return {
    name: 'byzantine-agreement',
    about: 'Byzantine agreement: honest nodes decide the same, and what an honest commander ordered',
    looksAt: ['command', 'log'],
    check: (history) => checkAgreement(history, deadline.within),
  };
}

function checkAgreement(history: History, within: Nanos): Verdict {
  const findings = new Findings(history);
  const faulty = faultyNodes(history);
  const honest = decisionsOf(history, within).filter(({ node }) => !faulty.has(node));
  const councils = new Map(honest.flatMap(({ of }) => [...of].map(([id, { subject }]) => [id, subject])));
  for (const [id, council] of councils) reportDisagreement(findings, honest, id, council);

  const commands = operationsOf(history).filter(({ f, outcome }) => f === 'command' && outcome === 'ok');
  const loyal = commands.filter((op) => !faulty.has(nodeOfOperation(op)));
  for (const command of loyal) reportDisobedience(history, findings, honest, command);

  const counts = {
    councils: councils.size,
    orders: loyal.length,
    honest: honest.length,
    faulty: faulty.size,
  };
  const early = earlyReadBlindSpots(honest.filter((log) => log.early).length, { within }, 'final log');
  return findings.verdict('byzantine-agreement', {
    compared: { count: counts.honest, unit: 'log' },
    counts,
    vacuous: [...whyVacuous(counts, honest), ...early],
  });
}

function whyVacuous(
  { councils, honest: logs }: { readonly councils: number; readonly honest: number },
  honest: readonly Decisions[],
): string[] {
  if (logs < 2) return ['fewer than two honest nodes reported their decisions'];
  if (councils === 0) return ['no value was decided'];
  const attacks = honest.some(({ of }) => [...of.values()].some(({ decision }) => decision !== DEFAULT));
  return attacks
    ? []
    : [`every decision was ${DEFAULT}, which is also the default of a node that receives no message`];
}

/** The decision of a node; undefined while it may still be deciding. */
function decisionOf({ of, final }: Decisions, id: unknown): unknown {
  return of.get(id)?.decision ?? (final ? DEFAULT : undefined);
}

/** Reports two honest nodes that decided differently in one council. */
function reportDisagreement(
  findings: Findings,
  honest: readonly Decisions[],
  id: unknown,
  council: unknown,
): void {
  const decided = honest.filter((log) => decisionOf(log, id) !== undefined);
  const [first] = decided;
  const other = decided.find((log) => decisionOf(log, id) !== decisionOf(first!, id));
  if (first === undefined || other === undefined) return;
  const explain = () =>
    `${first.node} and ${other.node} are both honest. But in instance ${formatValue(council)} of the protocol, ` +
    `${decisionText(first, id)} and ${decisionText(other, id)}.`;
  findings.add('agreement', [first.read.event, other.read.event], explain, undefined, () => ({
    entries: decisionsAbout(id, first, other),
  }));
}

function reportDisobedience(
  history: History,
  findings: Findings,
  honest: readonly Decisions[],
  command: Operation,
): void {
  const council = (command.result as { readonly council?: unknown } | null)?.council;
  const id = identity(council);
  for (const log of honest) {
    const decision = decisionOf(log, id);
    if (decision === undefined || decision === command.argument) continue;
    const explain = () =>
      phrase`In ${nameOp(history, command.event)}, an honest commander gave the order ${formatValue(command.argument)}. But the honest node ${decisionText(log, id)}.`;
    findings.add('validity', [command.event, log.read.event], explain, undefined, () => ({
      entries: decisionsAbout(id, log),
    }));
    return;
  }
}

/** Describes a decision: `n2 decided "attack"`. */
function decisionText(log: Decisions, id: unknown): string {
  const why = log.of.has(id) ? '' : ' by default (it received no message)';
  return `${log.node} decided ${formatValue(decisionOf(log, id))}${why}`;
}
