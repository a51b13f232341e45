import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import {
  CATCH_UP,
  LIVELOCK,
  type Livelock,
  STUCK,
  STUCK_CHANGE,
  type StuckChange,
  type StuckServer,
  UNRECOVERED,
  type Unrecovered,
} from '../../histories/stuck-events.ts';
import type { Anomaly, Verdict } from '../checker.ts';
import { count, formatTime, formatValue, list } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { withoutUnsupportedEffects } from './unsupported.ts';

const MORE_TIME = 'If they only need more time, declare a bound for progress.';

export const MARK_REJECTIONS =
  'If the system is right to reject them, let your client add rejection: "condition" to its result, or report the error "mismatch", "insufficient", "empty", "held" or "full".';

/** The number of stuck keys that a message names. */
const MAX_KEYS = 8;

/**
 * Reports the programs that the world found stuck: *deadlock*, *unresponsive*, *livelock*, *never-recovered*,
 * *never-caught-up*, *membership-stuck* and *procedure-stuck*. Returns no verdict if there is none.
 */
export function stuckPrograms(history: History): Verdict[] {
  const anomalies: Anomaly[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    if (history.fName(i) === STUCK) anomalies.push(stuckServer(history, i));
    if (history.fName(i) === STUCK_CHANGE) anomalies.push(stuckChange(history, i));
    if (history.fName(i) === LIVELOCK) anomalies.push(livelock(history, i));
    if (history.fName(i) === UNRECOVERED) anomalies.push(unrecovered(history, i));
  }
  if (anomalies.length === 0) return [];
  const counts: Record<string, number> = {};
  for (const { kind } of anomalies) counts[kind] = (counts[kind] ?? 0) + 1;
  const verdict: Verdict = {
    checker: 'responsiveness',
    property: 'liveness',
    valid: false,
    anomalies,
    counts,
    vacuous: [],
  };
  return [withoutUnsupportedEffects(verdict, history)];
}

function stuckServer(history: History, index: number): Anomaly {
  const { waited, probe, before, lines, deadlock, isDown } = history.value(index) as StuckServer;
  const when = before === undefined ? 'at the end of the run' : `before a ${before} fault`;
  const silence = `${history.node(index)} ${isDown ? 'did not keep running, and' : 'was running and connected, but'} did not become ready within ${formatTime(waited)} ${when}: ${probe}.`;
  const common = { ops: [index], stack: lines };
  if (deadlock === undefined) return { kind: 'unresponsive', message: silence, ...common };
  const { waiters, place } = deadlock;
  const message = `${silence} It is deadlocked: ${waiters}${place === undefined ? '' : `, in ${place}`}.`;
  return { kind: 'deadlock', ...(place !== undefined && { subtype: place }), message, ...common };
}

const PROCEDURE_RESULTS: ReadonlyMap<string, string> = new Map([
  ['false', 'It kept returning false.'],
  ['none', 'It never returned.'],
]);

function stuckChange(history: History, index: number): Anomaly {
  const { procedure, step, response, waited, load, lines } = history.value(index) as StuckChange;
  if (procedure === undefined && step === CATCH_UP) {
    const failure = response === 'false' ? 'returned false' : `failed with "${response}"`;
    const message = `${history.node(index)} never caught up: after ${formatTime(waited)} without any operation or fault, caughtUp still ${failure}.`;
    return { kind: 'never-caught-up', message, ops: [index], stack: lines };
  }
  const result = (procedure && PROCEDURE_RESULTS.get(response)) || `Its last response was "${response}".`;
  const part = ['prepare', 'run'].includes(step) ? `its function ${step}` : `the step "${step}"`;
  const last = step === 'ready' && !procedure ? '' : ` ${result}`;
  const outcome = procedure
    ? `never finished the procedure ${procedure}`
    : `never ${step === 'leave' ? 'left' : 'joined'} the cluster`;
  const failure = `${history.node(index)} ${outcome}: after all faults had healed, ${procedure ? part : `the step ${step}`} did not succeed for ${formatTime(waited)}.${last}`;
  const evidence = { ops: [index], stack: lines };
  if (load === undefined && procedure)
    return { kind: 'procedure-stuck', subtype: `${procedure}: ${step}`, message: failure, ...evidence };
  if (load === undefined) return { kind: 'membership-stuck', subtype: step, message: failure, ...evidence };
  const message = `The servers are in a livelock: they do ${load} times as much work as under load, but ${failure} ${MORE_TIME}`;
  return { kind: 'livelock', message, ...evidence };
}

function livelock(history: History, index: number): Anomaly {
  const { program, description } = history.value(index) as Livelock;
  const message = `${program} on ${history.node(index)} is so busy that the run was ended: ${description}${description.endsWith('?') ? '' : '.'}`;
  return { kind: 'livelock', subtype: program, message, ops: [index] };
}

function unrecovered(history: History, index: number): Anomaly {
  const event = history.value(index) as Unrecovered;
  const { operations, nodes, keys, values, lag, gone = [], waited, lastSuccess, load, lines } = event;
  const evidence = { ops: lastSuccess === undefined ? [index] : [lastSuccess, index], stack: lines };
  const healed = faultsOf(history).spans.length > 0 ? 'After all faults had healed' : 'At the end of the run';
  const state = gone.length === 0 ? healed : `With only a minority down (${list(gone)})`;
  if (lag !== undefined) {
    const [subject, time] = [`${list(operations)}${scopeOf('key', keys)}`, formatTime(waited)];
    const message =
      lag === 'delivery'
        ? `New data no longer arrives. ${state}, a further ${subject} was acknowledged, but no client${nodes ? ` of ${list(nodes)}` : ''} received it within ${time}.`
        : `The replicas no longer converge. ${state}, Momus sent further updates, and a ${subject} still differed between nodes ${time} later.`;
    return { kind: lag === 'delivery' ? 'never-delivered' : 'unconverged', message, ...evidence };
  }
  const failures = `${state}, ${describeFailures(event, ' there')}`;
  if (load !== undefined) {
    const message = `The servers are in a livelock: they do ${load} times as much work as under load, but do not recover${nodes ? ` on ${list(nodes)}` : ''}. ${failures} ${MORE_TIME}`;
    return { kind: 'livelock', message, ...evidence };
  }
  const last =
    lastSuccess === undefined ? '' : ` The last one succeeded at ${formatTime(history.time[lastSuccess]!)}.`;
  const subject = nodes
    ? `${list(nodes)} never recovered, although the other nodes did`
    : 'The system never recovered';
  const subtype = nodes
    ? 'on some nodes'
    : gone.length > 0
      ? 'with a majority'
      : `for some ${(keys ?? values) ? 'keys' : 'operations'}`;
  const message = `${subject}. ${failures}${last} ${MARK_REJECTIONS}`;
  return { kind: 'never-recovered', subtype, message, ...evidence };
}

/** Says which operations failed, for how long, and with which error. `place` follows the verb if only some nodes failed them. */
export function describeFailures(
  { operations, nodes, keys, values, attempts, waited, error }: Unrecovered,
  place = ` on ${list(nodes ?? [])}`,
): string {
  const scope = keys ? scopeOf('key', keys) : scopeOf('value', values);
  return `every ${list(operations)}${scope} failed${nodes ? place : ''} for ${formatTime(waited)} (${count(attempts, 'attempt')}); most often the error was "${error}".`;
}

/** Formats the stuck keys or values as ` with the keys "a" and "b"`. */
function scopeOf(noun: string, all: readonly unknown[] = []): string {
  const names = all
    .filter((value) => value !== null)
    .map((value) => formatValue(value))
    .sort();
  if (names.length > MAX_KEYS) names.splice(MAX_KEYS, names.length, `${names.length - MAX_KEYS} more`);
  return names.length === 0 ? '' : ` with the ${noun}${names.length === 1 ? '' : 's'} ${list(names)}`;
}
