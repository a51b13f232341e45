import {
  type ApiCaveat,
  type ApiRequest,
  type Described,
  isRejection,
  type Responded,
} from '../../histories/compared-operations.ts';
import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, list } from '../history/describe.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { checkDumps } from './dumps.ts';
import { checkReference } from './reference.ts';
import { Report } from './report.ts';
import { checkMaintenance, checkVerifications, failedVerification } from './verifications.ts';

/** Options of `comparedRequests`. */
export interface ComparedRequestsOptions {
  /** Whether all nodes must have the same contents. Default: true. */
  readonly replicas?: boolean | undefined;
  /** Turns the differences that these caveats may explain into blind spots. Default: none. */
  readonly caveats?: readonly ApiCaveat[] | undefined;
  /** Describes the state that neither dumps nor responses show. A pass lists it. Default: none. */
  readonly uncompared?: readonly string[] | undefined;
}

/** For each command of the server, whether a request with it has succeeded. It is the field `commands` of the verdict's details. */
export type CommandUse = Readonly<Record<string, boolean>>;

const NAME = 'compare';

/**
 * Checks the history of the workload `compare`, which needs no model of the server. The anomalies are *wrong-response* and
 * *wrong-contents* for a difference from the reference node, *unequal-replicas*, and *changed-by-restart*.
 */
export function comparedRequests(options: ComparedRequestsOptions = {}): Checker {
  return {
    name: NAME,
    about: 'replicas are equal, a restart changes nothing, and results equal those of a node without faults',
    looksAt: ['request', 'compare', 'dump', 'verify'],
    covers: ['describe', 'request', 'compare', 'dump', 'restart', 'verify', 'maintain'],
    check: (history) => check(history, options),
  };
}

function check(
  history: History,
  { replicas = true, caveats = [], uncompared = [] }: ComparedRequestsOptions,
): Verdict {
  const all = operationsOf(history);
  // Later differences would only be consequences.
  const end = failedVerification(all)?.begin ?? Number.POSITIVE_INFINITY;
  const operations = all.filter(({ begin }) => begin <= end);
  const findings = new Findings(history);
  const report = new Report(history, operations, findings, caveats);
  const { responses, contents, volatile } = checkReference(history, operations, report);
  const dumps = checkDumps(operations, report, replicas) + checkVerifications(operations, report);
  checkMaintenance(operations, findings);
  const commands = commandUseOf(operations);
  const used = Object.values(commands).filter(Boolean).length;
  const notes = [
    `${used} of ${count(Object.keys(commands).length, 'command')} succeeded`,
    ...(responses === 0
      ? []
      : [`${count(responses, 'response')} and ${count(contents, 'dump')} equal those of the reference node`]),
    ...(volatile.length === 0
      ? []
      : [
          `did not compare ${count(volatile.length, 'volatile response')}, to ${list([...new Set(volatile)].sort())}`,
        ]),
    ...(uncompared.length === 0 ? [] : [`never compared: ${uncompared.join('; ')}`]),
  ];
  const verdict = findings.verdict(NAME, {
    counts: { responses, contents, dumps },
    compared: { count: responses + contents + dumps, unit: 'result' },
    vacuous: report.blindSpots,
    details: { commands },
  });
  return findings.any ? verdict : { ...verdict, notes };
}

function commandUseOf(operations: readonly Operation[]): CommandUse {
  const use = new Map<string, boolean>();
  for (const { f, outcome, argument, result } of operations) {
    if (outcome !== 'ok') continue;
    if (f === 'describe')
      for (const name of Object.keys((result as Described).commands)) use.set(name, false);
    if (f === 'request' && !isRejection((result as Responded).response))
      use.set((argument as ApiRequest).command, true);
  }
  return Object.fromEntries(use);
}

/** Extracts the use of commands from the verdicts of a run. Returns undefined for other workloads. */
export function commandUseIn(verdicts: readonly Verdict[]): CommandUse | undefined {
  return verdicts.find(({ checker }) => checker === NAME)?.details?.commands as CommandUse | undefined;
}
