// Writes the bug report of a trial that no serial run explains.

import { describeDifference, shown } from '../comparison/describe-difference.ts';
import type { Match, TrialDifference } from './mismatch.ts';
import {
  DISK,
  isInterrupted,
  type Observation,
  type ObservedCall,
  type Reference,
  type Response,
  type TrialOutcome,
} from './outcome.ts';

const MAX_DIFFERENCES = 5;
const MAX_CALLS = 24;
const MAX_LINE = 240;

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

/** The lines of the report: the operations, their responses in each order, the differing fields, and the calls as they interleaved. */
export function reportLines(outcome: TrialOutcome, references: readonly Reference[], match: Match): string[] {
  const { participants, observations } = outcome;
  const orders = references.filter(
    ({ order }, i) =>
      references.findIndex((other) => other.order === order) === i &&
      (isInterrupted(outcome) || order.length === participants.length),
  );
  const differences = match.mismatches
    .filter(({ order }, i) => i === 0 || orders.some((other) => other.order === order))
    .flatMap(({ order, differences }) => [
      '',
      `differences from ${orderName(order, outcome)}:`,
      ...differenceLines(differences),
    ]);
  return [
    '',
    ...participants.map(({ label, number, text }) => `${label} (operation ${number}): ${text}`),
    '',
    ...orders.flatMap((run) => responseLines(orderName(run.order, outcome), run.observations, outcome)),
    ...responseLines(isInterrupted(outcome) ? 'this run' : 'concurrently', observations, outcome),
    ...differences,
    ...callLines(outcome.calls),
  ].map((line) => cut(line, MAX_LINE));
}

function orderName(order: string, outcome: TrialOutcome): string {
  if (isInterrupted(outcome)) return order === '' ? 'a run without A' : 'a run that completes A';
  return order === ''
    ? `a run without ${outcome.participants.map(({ label }) => label).join(' and ')}`
    : order.length === 1
      ? `${order} alone`
      : [...order].join(' then ');
}

function responseLines(
  title: string,
  [first, retry]: readonly Observation[],
  outcome: TrialOutcome,
): string[] {
  const responses = outcome.participants.flatMap(({ label }) => {
    const response = first!.responses[label];
    return response === undefined ? [] : [`  ${label}: ${responseText(response)}`];
  });
  const retried = retry === undefined ? [] : [`  retry: ${responseText(retry.responses.A!)}`];
  return [`${title}:`, ...responses, ...retried];
}

function responseText({ status, body = null, error }: Response): string {
  if (error !== undefined) return error;
  if (status === undefined) return shown(body, 80);
  return body === null ? String(status) : `${status} ${shown(body, 76)}`;
}

function differenceLines(all: readonly TrialDifference[]): string[] {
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
  const differences = all
    .filter((difference) => !isImplied(difference))
    .filter(({ path }, i, others) => others.findIndex((other) => other.path === path) === i)
    .sort((a, b) => Number(b.isVisible) - Number(a.isVisible));
  const lines = differences
    .slice(0, MAX_DIFFERENCES)
    .map((one) => `  ${one.isAfterRetry ? 'after the retry, ' : ''}${differenceText(one)}`);
  const more = differences.length - lines.length;
  return more > 0 ? [...lines, `  and ${more} more`] : lines;
}

function differenceText(difference: TrialDifference): string {
  const { path, actual, expected, isVisible } = difference;
  const isError = isVisible && path.endsWith('.error') && !path.includes('.body') && expected === undefined;
  return isError
    ? `${path.replace(/\.error$/, '')} fails: ${actual}`
    : `${path} ${describeDifference(difference)}`;
}

const DISTURBANCES = {
  held: 'delayed',
  released: 'continues',
  kill: 'killed before',
  'failed-call': 'fails',
  'lost-response': 'response lost',
} as const;

/** Lists the calls in the order in which they were sent. In a long list, only the writes and the calls near the disturbance remain. */
export function callLines(all: readonly ObservedCall[]): string[] {
  const calls = all.filter(
    (call) => !call.isLate || call.effect !== 'none' || call.disturbance !== undefined,
  );
  if (calls.length === 0) return [];
  const disturbed = calls.flatMap(({ disturbance }, i) => (disturbance === undefined ? [] : [i]));
  const distanceOf = (i: number) =>
    Math.min(calls.length, ...disturbed.map((other) => Math.abs(other - i))) /
    (calls[i]!.effect === 'none' ? 1 : 8);
  const kept = new Set([...calls.keys()].sort((a, b) => distanceOf(a) - distanceOf(b)).slice(0, MAX_CALLS));
  const lines = calls.flatMap(({ by = ' ', from, to, text, disturbance, heldAt, result }, i) => {
    if (!kept.has(i)) return i === 0 || kept.has(i - 1) ? ['  …'] : [];
    const remark =
      disturbance === undefined
        ? ''
        : `[${heldAt === undefined ? '' : `${heldAt} `}${DISTURBANCES[disturbance]}] `;
    return [
      `  ${by}  ${cut(`${from} → ${to}  ${remark}${text}${to === DISK && result?.text ? `: ${result.text}` : ''}`, 88)}`,
    ];
  });
  return ['', 'calls, in order:', ...lines];
}

function cut(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}
