import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import type { Anomaly, Verdict } from '../checker.ts';
import { isRecord, isWithin } from '../comparison/differences.ts';
import { escapeVerdict } from '../compose.ts';
import { count, list } from '../history/describe.ts';
import { conflictOf } from './conflicts.ts';
import { describeInterruption, describeOperations, describeTrial } from './describe.ts';
import { matchOf } from './match.ts';
import type { Match, TrialDifference } from './mismatch.ts';
import {
  isInterrupted,
  isSuccess,
  NO_RESPONSE,
  OUTCOME_EVENT,
  REFERENCES_EVENT,
  type Reference,
  type TrialOutcome,
  UNAVAILABLE_EVENT,
} from './outcome.ts';
import { generalPath, isFileTable, nameOf, REPEATS } from './paths.ts';
import { queriedHosts, withoutQueries } from './queries.ts';
import { seconds } from './report/call-text.ts';
import { reportLines } from './report/report-lines.ts';
import type { CallDetails, TrialReport } from './report/trial-report.ts';
import { stallOf } from './stall.ts';

/** The checker's name in the verdicts of trials and of whole searches. */
export const SERIAL_CHECKER = 'serial-runs';

/** The `f` of the event with which a trial begins. */
export const TRIAL_EVENT = 'trial/begin';

/** Returns the value of the last event with this name that Momus has recorded. */
export function lastValueOf<T>(history: History, f: string): T | undefined {
  const i = lastEvent(history, f);
  return i < 0 ? undefined : (history.value(i) as T);
}

function lastEvent(history: History, f: string): number {
  const code = history.fCode(f);
  return history.f.findLastIndex((other, i) => other === code && history.process[i] === NEMESIS);
}

/** Judges the history of a trial by the serial runs that it includes. `acceptedPaths` are the fields that may differ. */
export function serialVerdict(
  history: History,
  acceptedPaths: readonly string[],
  callDetails: readonly CallDetails[] = [],
): Verdict {
  const outcome = lastValueOf<TrialOutcome>(history, OUTCOME_EVENT);
  const { references = [] } = lastValueOf<{ references: Reference[] }>(history, REFERENCES_EVENT) ?? {};
  const verdict = { checker: SERIAL_CHECKER, anomalies: [], counts: {}, vacuous: [] };
  if (outcome === undefined || (references.length === 0 && outcome.mode !== 'burst')) {
    const reason = lastValueOf<string | null>(history, UNAVAILABLE_EVENT);
    return {
      ...verdict,
      valid: 'unknown',
      reason: reason ?? 'the trial did not finish, so it was not compared',
    };
  }
  const { match, anomaly, doubt } = judgeTrial(outcome, references, acceptedPaths);
  const begin = lastEvent(history, TRIAL_EVENT);
  const invocations = [...history.type.keys()].filter(
    (i) => i > begin && history.type[i] === INVOKE && history.process[i] !== NEMESIS,
  );
  const report = anomaly && describeTrial(outcome, references, match, callDetails);
  return escapeVerdict({
    ...verdict,
    ...(doubt === undefined ? { valid: anomaly === undefined } : { valid: 'unknown', reason: doubt }),
    anomalies: anomaly
      ? [{ ...anomaly, stack: reportLines(report!), ops: invocations.slice(0, outcome.participants.length) }]
      : [],
    ...(references.length > 0 && {
      compared: { count: match.compared.length, unit: 'field' },
      notes: [`compared with ${count(references.length, 'serial run')} from the same state`],
    }),
    details: {
      isVisible: isVisible(match),
      isInState: isInState(match, outcome),
      volatile: match.volatile,
      ...(report && { report }),
      ...(anomaly &&
        outcome.mode !== 'burst' && {
          accept: narrowestAccept(outcome, references, match, acceptedPaths),
          nearest: [...new Set(match.mismatches[0]?.differences.map(({ path }) => generalPath(path)))],
          differing: [
            ...new Set(
              match.mismatches.flatMap(({ differences }) => differences.map(({ path }) => generalPath(path))),
            ),
          ],
        }),
    },
  });
}

/** The report of a trial that no serial run explains. Verdicts of release 0.5.0 have none. */
export function trialReportIn(verdicts: readonly Verdict[]): TrialReport | undefined {
  return verdicts.find(({ checker }) => checker === SERIAL_CHECKER)?.details?.report as
    | TrialReport
    | undefined;
}

const NOTHING_COMPARED: Match = {
  mismatches: [],
  unhandled: [],
  compared: [],
  volatile: [],
  accepted: [],
  harmless: [],
};

/** The result of comparing a trial with its serial runs. */
export interface TrialJudgement {
  readonly match: Match;
  /** Undefined if a serial run explains the trial. */
  readonly anomaly: Omit<Anomaly, 'ops'> | undefined;
  /** Set if the anomaly is only a possible violation. It says why. */
  readonly doubt?: string;
}

/** Compares a trial with its serial runs, and returns its violation if it has one. */
export function judgeTrial(
  outcome: TrialOutcome,
  references: readonly Reference[],
  acceptedPaths: readonly string[],
): TrialJudgement {
  if (outcome.mode === 'burst') return { match: NOTHING_COMPARED, anomaly: hangOf(outcome) };
  const match = matchOf(outcome, references, acceptedPaths);
  const judgement = { match, anomaly: anomalyOf(outcome, match) };
  const hosts = queriedHosts([outcome, ...references]);
  if (match.mismatches.length === 0 || hosts.length === 0) return judgement;
  const certain = matchOf(withoutQueries(outcome), references.map(withoutQueries), acceptedPaths);
  if (certain.mismatches.length > 0) return judgement;
  if (certain.unhandled.length > 0) return { match: certain, anomaly: anomalyOf(outcome, certain) };
  const paths = match.mismatches.flatMap(({ differences }) => differences.map(({ path }) => path));
  const differing = hosts.filter((host) => paths.some((path) => isWithin(path, `requests.${host}`)));
  const doubt = `possible violation: only POST requests to ${list(differing)} differ from a serial run, and they may be queries. If they have an effect, let the mock respond with the status 201. Otherwise accept the difference`;
  return { ...judgement, doubt };
}

/** The fewest and deepest paths under which a serial run explains the trial. Empty if no such paths were found. */
function narrowestAccept(
  outcome: TrialOutcome,
  references: readonly Reference[],
  match: Match,
  acceptedPaths: readonly string[],
): string[] {
  // A missing or a further row hides more than a different value does.
  const widthOf = ({ differences }: Match['mismatches'][number]) =>
    new Set(differences.map(({ path }) => generalPath(path))).size +
    10 * differences.filter(({ kind, isVisible }) => kind === 'presence' || isVisible).length;
  const asRepeats = (path: string) => path.replace(/^(requests\.[^[]*)\[\].*/, `$1${REPEATS}`);
  const differing = match.mismatches
    .toSorted((a, b) => widthOf(a) - widthOf(b))
    .map(({ differences }) => differences.map(({ path }) => generalPath(path)));
  const choices = [
    ...differing
      .filter((paths) => paths.some((path) => path !== asRepeats(path)))
      .map((paths) => paths.map(asRepeats)),
    ...differing,
    match.unhandled.map(({ route }) => `${route}.status`),
  ];
  const explains = (paths: readonly string[]) =>
    paths.length > 0 && judgeTrial(outcome, references, [...acceptedPaths, ...paths]).anomaly === undefined;
  return [...new Set(choices.find(explains))];
}

function hangOf(outcome: TrialOutcome): Omit<Anomaly, 'ops'> | undefined {
  const [a] = outcome.participants;
  const stall = stallOf(outcome);
  if (stall === undefined && outcome.observations[0]!.responses.A?.error !== NO_RESPONSE) return undefined;
  const problem = stall
    ? `they make no progress for ${seconds(stall.length)}, and then some fail`
    : 'some never get a response';
  return {
    kind: 'race',
    subtype: `${a!.route} in a burst`,
    message: `When many copies of ${a!.route} run at once, ${problem}. They may wait for each other, as for the connections of a pool.`,
  };
}

/** Whether a client or another host can distinguish the trial from every serial run. */
function isVisible({ mismatches }: Match): boolean {
  return mismatches.every(({ differences }) => differences.some((difference) => difference.isVisible));
}

/** Whether the state differs from that of every serial run. Otherwise only the responses do, as when both of two deletions succeed. */
export function isInState({ mismatches }: Match, { participants }: TrialOutcome): boolean {
  const names = participants.map(({ label }) => nameOf(label, participants));
  const isInResponse = ({ path }: TrialDifference) => names.some((name) => isWithin(path, name));
  return !mismatches.some(({ differences }) => differences.every(isInResponse));
}

function isPublished(request: unknown): boolean {
  return isRecord(request) && ('channel' in request || 'statement' in request);
}

/** Returns the violation of a trial, if it has one. */
function anomalyOf(outcome: TrialOutcome, match: Match): Omit<Anomaly, 'ops'> | undefined {
  const { mismatches, unhandled } = match;
  if (mismatches.length === 0 && unhandled.length === 0) return undefined;
  const conflict = conflictOf(outcome).data;
  const evidence = conflict && mismatches.length > 0 ? { conflict } : {};
  const routes = [...new Set(outcome.participants.map(({ route }) => route))].sort();
  const both =
    outcome.mode === 'background'
      ? `${routes[0]} and background work`
      : routes.length === 1
        ? `${routes[0]} twice`
        : routes.join(' and ');
  const who = isVisible(match) ? 'Clients can see the difference.' : 'The stored data shows the difference.';
  if (mismatches.length === 0) {
    const effect =
      outcome.unread.length === 0
        ? 'It has no effect, so the state is that of a serial run.'
        : `Its effect is unknown, because Momus cannot read ${outcome.unread[0]}.`;
    const message = `Running ${describeOperations(outcome)} concurrently makes one of them fail with an unhandled error. ${effect}`;
    return { kind: 'unhandled-conflict', subtype: both, formerSubtypes: [both], message, ...evidence };
  }
  if (!isInterrupted(outcome)) {
    const message = `Running ${describeOperations(outcome)} concurrently gives a result that no serial order gives. ${who}`;
    const formerSubtypes = [both, `${both}, in the database`];
    return {
      kind: 'race',
      subtype: formerSubtypes[isVisible(match) ? 0 : 1],
      formerSubtypes,
      message,
      ...evidence,
    };
  }
  const { responses, tables, requests } = outcome.observations[0]!;
  // One change of a directory passes through many states, so its files do not distinguish bugs.
  const stored = Object.keys(tables).filter((table) => !isFileTable(table));
  // Published messages are not part of a finding's ID.
  const receivers = Object.keys(requests).filter((host) => !requests[host]!.every(isPublished));
  const done = [...stored, ...receivers.map((host) => `requests.${host}`)].sort();
  const isOnlyInFiles = mismatches.some(({ differences }) =>
    differences.every(({ path }) => isFileTable(path)),
  );
  const subtypeOf = (changed: readonly string[]) =>
    changed.length === 0 ? routes[0]! : `${routes[0]}, after changing ${changed.join(', ')}`;
  const isOnlyRetry = mismatches.some(({ differences }) =>
    differences.every(({ isAfterRetry }) => isAfterRetry),
  );
  const problem = isOnlyRetry
    ? `sending ${routes[0]} again gives a result that no serial run gives`
    : isSuccess(responses.A)
      ? `${routes[0]} has reported success, but its effect differs from that of a serial run`
      : `${routes[0]} is neither done nor undone`;
  // Release 0.5.0 read neither SQLite, MySQL nor MongoDB.
  const formerlyRead = [
    done.filter((name) => !name.includes('/')),
    done.filter((name) => name.startsWith('requests.')),
  ];
  return {
    kind: 'half-done',
    subtype: isOnlyInFiles ? `${subtypeOf(done)}, in its files` : subtypeOf(done),
    formerSubtypes: [...new Set([done, ...formerlyRead].map(subtypeOf))],
    message: `After an interruption, ${problem}: ${describeInterruption(outcome)}. ${who}`,
    ...evidence,
  };
}
