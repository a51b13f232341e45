// Builds the report of a trial that no serial run explains.

import { describeDifference } from '../comparison/describe-difference.ts';
import { conflicts } from './conflicts.ts';
import type { Match, TrialDifference } from './mismatch.ts';
import {
  DISK,
  isInterrupted,
  type Label,
  type Observation,
  type Reference,
  type TrialOutcome,
} from './outcome.ts';
import { nameOf } from './paths.ts';
import { reportedCall } from './report/call-text.ts';
import { diagnoseInterruption } from './report/interruption-patterns.ts';
import { diagnoseRace, type Pattern } from './report/race-patterns.ts';
import { cut } from './report/report-lines.ts';
import { isShort, responseText } from './report/response-texts.ts';
import { incrementedColumnsOf } from './report/statements.ts';
import { keyStepsOf, type Step, stepsOf } from './report/timeline.ts';
import type { CallDetails, ReportedRun, TrialReport } from './report/trial-report.ts';
import { stallOf } from './stall.ts';

/** The origin of a server in the test's own process, whose port is arbitrary. */
const LOOPBACK_ORIGIN = /(?<=^\S+ )http:\/\/(127\.0\.0\.1|localhost|\[::1?\])(:\d+)?(?=\/)/;

const MAX_CALLS = 300;
const MAX_DIFFERENCES = 20;

/** Describes how a trial was interrupted: `api was killed before it sent "INSERT ..." to db`. */
export function describeInterruption({ calls }: TrialOutcome): string {
  const disturbed = calls.find((call) => call.disturbance !== undefined);
  if (disturbed === undefined) return 'the call to interrupt was never made';
  const { from, to, text, disturbance, hasExited } = disturbed;
  const call = to === DISK ? `"${cut(text, 60)}"` : `"${cut(text, 60)}" to ${to}`;
  if (disturbance === 'kill')
    return `${from} was killed before ${to === DISK ? 'its call' : 'it sent'} ${call}`;
  const exit = hasExited ? `, and ${from} exited and was restarted` : '';
  return `${from}'s call ${call} ${disturbance === 'failed-call' ? 'failed' : 'lost its response'}${exit}`;
}

/** Names the operations of a trial: `POST /orders twice`, `two POST /transfers requests`. */
export function describeOperations({ participants: [a, b], mode }: TrialOutcome): string {
  if (b === undefined) return mode === 'background' ? `${a!.route} and background work` : a!.route;
  if (a!.number === b.number) return `${b.route} twice`;
  return a!.route === b.route
    ? `two different ${b.route} requests`
    : [a!.route, b.route].sort().join(' and ');
}

/** `details` has an entry for each call of the outcome, or none. */
export function describeTrial(
  outcome: TrialOutcome,
  references: readonly Reference[],
  match: Match,
  details: readonly CallDetails[],
): TrialReport {
  const { participants, observations } = outcome;
  const isTwice = participants[0]!.number === participants[1]?.number;
  const steps = stepsOf(outcome, details);
  const stored = match.mismatches
    .flatMap(({ differences }) => differences)
    .filter(({ isVisible }) => !isVisible);
  const isIn = (name: string) => (difference: TrialDifference) =>
    difference.path.includes(`.${name}[`) || difference.path.includes(`/${name}[`);
  const isDamaged = ({ reads, writes }: Step) =>
    [...reads, ...writes].some((name) => stored.some(isIn(name)));
  const hasWrongValue = (step: Step) =>
    stored.some(
      (difference) =>
        difference.kind !== 'presence' &&
        step.writes.some((name) => isIn(name)(difference)) &&
        !incrementedColumnsOf(step).some((column) => difference.path.endsWith(`].${column}`)),
    );
  // The calls after a stall only follow from its timeout.
  const causes = steps.slice(0, stallOf(outcome)?.end);
  const relevant = keyStepsOf(causes, outcome, isDamaged);
  const candidates = steps.filter((step) => relevant.has(step));
  const pattern: Pattern | undefined = isInterrupted(outcome)
    ? diagnoseInterruption(candidates, outcome, match, references)
    : diagnoseRace({ steps: candidates, outcome, hasWrongValue, isDamaged });
  // Once the pattern has named its data, other conflicts in that database matter only if they have done damage.
  const matters = (step: Step) =>
    isDamaged(step) ||
    (pattern?.about?.some((cause) => step.to !== cause.to || conflicts(step, cause)) ?? true);
  const key = keyStepsOf(causes, outcome, isDamaged, matters);
  const listed = steps.filter(
    (step, i) => key.has(step) || (i < MAX_CALLS && (!step.isLate || step.effect !== 'none')),
  );
  return {
    title: describeOperations(outcome),
    operations: participants.slice(0, isTwice ? 1 : undefined).map(({ label, number, text }) => ({
      labels: isTwice ? ['A', 'B'] : [label],
      number,
      text: text.replace(LOOPBACK_ORIGIN, ''),
    })),
    diagnosis: pattern && { name: pattern.name, explanation: pattern.explanation, remedy: pattern.remedy },
    calls: listed.map((step) => reportedCall(step, steps, key.has(step))),
    callCount: steps.length,
    serial: serialRunsOf(outcome, references, match, isTwice),
    actual: {
      name: isInterrupted(outcome) ? 'interrupted' : 'concurrently',
      responses: responsesOf('AB', observations, outcome, match),
      differences: [],
    },
  };
}

function serialRunsOf(
  outcome: TrialOutcome,
  references: readonly Reference[],
  match: Match,
  isTwice: boolean,
): ReportedRun[] {
  const { mismatches } = match;
  const isShown = (order: string) =>
    isInterrupted(outcome) || order.length === outcome.participants.length || order === mismatches[0]?.order;
  const orders = [...new Set(references.map(({ order }) => order))].filter(isShown);
  // The two orders of one operation differ only in their labels, so the nearer one is enough.
  const nearest = mismatches.find(({ order }) => order.length === 2)?.order ?? 'AB';
  return orders
    .filter((order) => !isTwice || order.length < 2 || order === nearest)
    .map((order) => ({
      name:
        (isTwice && order.length === 2) || (outcome.mode === 'background' && order === 'A')
          ? 'one at a time'
          : orderName(order, outcome),
      responses: responsesOf(
        order,
        references.find((run) => run.order === order)!.observations,
        outcome,
        match,
      ),
      differences: differenceTexts(mismatches.find((one) => one.order === order)?.differences ?? [], outcome),
    }));
}

function orderName(order: string, outcome: TrialOutcome): string {
  if (isInterrupted(outcome)) return order === '' ? 'A never sent' : 'A completed';
  if (order === '') return outcome.participants.length === 1 ? 'A never sent' : 'neither sent';
  return order.length === 1 ? `${order} alone` : [...order].join(' then ');
}

function responsesOf(
  order: string,
  [first, retry]: readonly Observation[],
  outcome: TrialOutcome,
  { mismatches }: Match,
): ReportedRun['responses'] {
  const differing = mismatches
    .flatMap(({ differences }) => differences)
    .filter(
      ({ path, kind }) =>
        kind !== 'presence' && outcome.participants.some(({ route }) => path.startsWith(route)),
    )
    .flatMap(({ path }) => /\.body\.([^.[]+)/.exec(path)?.[1] ?? []);
  const responses = [...(order as Iterable<Label>)].flatMap((to) => {
    const response = first!.responses[to];
    return response === undefined ? [] : { to, text: responseText(response, differing) };
  });
  const isRetried = retry !== undefined && isInterrupted(outcome);
  return isRetried
    ? [...responses, { to: 'retry', text: responseText(retry.responses.A!, differing) }]
    : responses;
}

function differenceTexts(all: readonly TrialDifference[], outcome: TrialOutcome): string[] {
  const { participants, observations } = outcome;
  const afterwards =
    isInterrupted(outcome) && observations.length > 1 ? 'before the retry, ' : 'afterwards, ';
  // If a response has another status or is missing, its other differences add nothing.
  const responseOf = ({ path }: TrialDifference) =>
    /^(.*?)\.(?:status|error|location|headers|body)\b/.exec(path)?.[1];
  const decisive = ['error', 'status'].flatMap((field) =>
    all.filter((one) => one.isVisible && one.path === `${responseOf(one)}.${field}`),
  );
  const isImplied = (one: TrialDifference) =>
    one !==
    (decisive.find(
      (other) => other.isAfterRetry === one.isAfterRetry && responseOf(other) === responseOf(one),
    ) ?? one);
  // The table of responses shows those of A and B, so the state comes first.
  const names = participants.map(({ label }) => nameOf(label, participants));
  const rankOf = (one: TrialDifference) =>
    3 * Number(one.isAfterRetry) +
    (names.includes(responseOf(one)!)
      ? 2
      : Number(responseOf(one) !== undefined && one.isVisible && !one.path.startsWith('requests.')));
  const isInTable = (one: TrialDifference) => {
    const label = participants[names.indexOf(responseOf(one)!)]?.label;
    const response = label && observations[Number(one.isAfterRetry)]!.responses[label];
    return response !== undefined && !/\.(headers|location)\b/.test(one.path) && isShort(response);
  };
  const keyOf = ({ path, actual }: TrialDifference) => `${path} ${actual === undefined}`;
  const distinct = all
    .filter((difference) => !isImplied(difference))
    .filter((one, i, others) => others.findIndex((other) => keyOf(other) === keyOf(one)) === i);
  return distinct
    .filter((one) => !isInTable(one) || distinct.every(isInTable))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, MAX_DIFFERENCES)
    .map(
      (one) =>
        `${one.isAfterRetry ? 'after the retry, ' : rankOf(one) === 1 ? afterwards : ''}${differenceText(one)}`,
    );
}

function differenceText(difference: TrialDifference): string {
  const { path, actual, expected, isVisible } = difference;
  const isError = isVisible && path.endsWith('.error') && !path.includes('.body') && expected === undefined;
  return isError
    ? `${path.replace(/\.error$/, '')} fails: ${actual}`
    : `${path} ${describeDifference(difference)}`;
}
