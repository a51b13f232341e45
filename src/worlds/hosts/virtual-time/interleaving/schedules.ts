// Performs the operations of one trial, and delays or interrupts their calls.

import { signatureOf } from '../../../../../checkers/serial/conflicts.ts';
import {
  DISK,
  isSuccess,
  type Label,
  NO_RESPONSE,
  type Response,
} from '../../../../../checkers/serial/outcome.ts';
import { isConflict, isServerFailure } from '../../../../../checkers/serial/stall.ts';
import type { Trial } from '../../../../core/world/interleaving.ts';
import { MILLISECOND, MINUTE, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { CallLog, CallNote } from './call-log.ts';
import type { CallWatch } from './call-watch.ts';
import { sleep, TIMEOUT } from './connection.ts';
import type { PendingCall } from './pending-call.ts';
import type { TrialSetting } from './trial-setting.ts';

/** The pause between the operations of some serial runs. It is no whole number of seconds, so that rounded times differ too. */
export const SHIFT: Nanos = 1_370 * MILLISECOND;

/** An operation that takes this much longer than it did in the test is blocked, probably by a lock of the delayed operation. */
const BLOCKED_AFTER: Nanos = 500 * MILLISECOND;

/** The time for a connection to be accepted, or for a small request to arrive. */
const ARRIVAL_TIME: Nanos = 20 * MILLISECOND;

/** The number of requests in a burst. Common connection pools have 5 to 30 connections. */
const BURST_SIZE = 40;

/** How long a trial waits for the call of background work that it is to delay. */
const BACKGROUND_TIMEOUT: Nanos = 3 * MINUTE;

export interface Result {
  readonly response: Response;
  /** Makes later reads use the IDs and tokens in this response. */
  keep(): void;
}

type Results = Partial<Record<Label, Result>>;

export interface Schedule extends TrialSetting {
  readonly sim: Simulation;
  readonly watch: CallWatch;
  readonly log: CallLog;
  /** The host that serves operation A, if it is a request. */
  readonly target: string | undefined;
  /** Waits until the system has settled after the operations. */
  settle(): Promise<void>;
}

export const SCHEDULES: Readonly<Record<Trial['kind'], (schedule: Schedule) => Promise<Results>>> = {
  serial: inOrder,
  hold: (schedule) => withDelay(schedule, undefined),
  'hold-response': (schedule) => withDelay(schedule, 'response'),
  'hold-commit': (schedule) => withDelay(schedule, 'commit'),
  'hold-background': duringBackground,
  random: atOnce,
  burst,
  kill: interrupted,
  'failed-call': interrupted,
  'lost-response': interrupted,
};

async function inOrder(schedule: Schedule): Promise<Results> {
  const { sim, trial, inject, restart } = schedule;
  const { order, variant = 0, restarts, start = 0 } = trial;
  const results: Results = {};
  await sleep(sim, start);
  for (const label of order as Iterable<Label>) {
    results[label] = await send(schedule, label);
    // Some runs leave no pause, so that an operation may also overlap with the background work of the previous one.
    if (label !== order.at(-1)) await sleep(sim, (variant % 2) * SHIFT);
  }
  await schedule.settle();
  if (restarts === undefined) return results;
  inject({ kind: 'process/kill', node: restarts });
  await restart(restarts);
  await sleep(sim, SECOND + trial.settle);
  return results;
}

async function withDelay(schedule: Schedule, part: CallNote['heldAt']): Promise<Results> {
  const { sim, trial, sender, operations } = schedule;
  const [first, second] = [...trial.order] as [Label, Label?];
  const { delay = 0 } = trial;
  const held = holdCall(schedule, part);
  sender.timeout = TIMEOUT + delay;
  const firstResult = send(schedule, first);
  const release = await Promise.race([held.release, firstResult.then(() => undefined)]);
  held.cancel();
  if (release !== undefined) await sleep(sim, part === undefined ? delay : delay + ARRIVAL_TIME);
  const secondResult = second && send(schedule, second);
  if (second) await Promise.race([secondResult, sleep(sim, BLOCKED_AFTER + 2 * operations[second].duration)]);
  release?.();
  const results = { [first]: await firstResult, ...(second && { [second]: await secondResult }) };
  await schedule.settle();
  return results;
}

async function duringBackground(schedule: Schedule): Promise<Results> {
  const { sim, trial, operations } = schedule;
  const held = holdCall(schedule, trial.delay === undefined ? undefined : 'response');
  const release = await Promise.race([held.release, sleep(sim, BACKGROUND_TIMEOUT).then(() => undefined)]);
  held.cancel();
  if (release !== undefined) await sleep(sim, trial.delay ?? 0);
  const result = send(schedule, 'A');
  await Promise.race([result, sleep(sim, BLOCKED_AFTER + 2 * operations.A.duration)]);
  release?.();
  const results = { A: await result };
  await schedule.settle();
  return results;
}

/** Delays the trial's call once it is made. `release` resolves to undefined if that call cannot be delayed. */
function holdCall(schedule: Schedule, heldAt: CallNote['heldAt']) {
  const { sim, log, watch } = schedule;
  const release = new Promise<(() => void) | undefined>((resolve) =>
    atCall(schedule, (call) => {
      const resume = call.controls.hold(heldAt);
      const { by } = log.add(call, resume && { disturbance: 'held', heldAt });
      sim.unsettled = true;
      if (resume === undefined) return resolve(undefined);
      if (by !== undefined) log.running.delete(by);
      resolve(() => {
        if (by !== undefined) log.running.add(by);
        log.add(call, { by, disturbance: 'released', heldAt });
        resume(true);
      });
    }),
  );
  return { release, cancel: () => void (watch.onCall = (call) => log.add(call)) };
}

async function atOnce(schedule: Schedule): Promise<Results> {
  const { sim, trial, watch, log, operations } = schedule;
  const labels = [...trial.order] as [Label, Label];
  const random = sim.random.fork('interleaving');
  const { duration } = operations[labels[0]];
  if (trial.variant !== undefined)
    watch.onCall = (call) => {
      const release = log.hasEnded || random.chance(2 / 3) ? undefined : call.controls.hold();
      if (release === undefined) return void log.add(call);
      sim.at(sim.now + random.int(Math.min(duration, BLOCKED_AFTER) + 1), () => {
        log.add(call);
        release(true);
      });
    };
  const together = trial.variant === undefined ? sendingTogether(schedule) : undefined;
  const firstResult = send(schedule, labels[0], together);
  if (together === undefined) await sleep(sim, (random.float() * duration) / 2);
  const [second, first] = await Promise.all([send(schedule, labels[1], together), firstResult]);
  await schedule.settle();
  return { [labels[0]]: first, [labels[1]]: second };
}

/**
 * Returns a function that requests call once they have connected. It lets them continue while their server is paused, so that the
 * server finds all of them at once. That also interleaves programs whose calls cannot be delayed.
 */
function sendingTogether({ sim, target }: Schedule): () => Promise<void> {
  const server = target === undefined ? undefined : sim.machines.get(target);
  let paused: Promise<void> | undefined;
  return () =>
    (paused ??= sleep(sim, ARRIVAL_TIME).then(() => {
      if (server?.pause()) sim.at(sim.now + ARRIVAL_TIME, () => server.resume());
    }));
}

async function burst(schedule: Schedule): Promise<Results> {
  const { sender, operations } = schedule;
  // A service that serves one request at a time is slow, but does not hang.
  sender.timeout = TIMEOUT + 2 * BURST_SIZE * operations.A.duration;
  const together = sendingTogether(schedule);
  const results = await Promise.all(Array.from({ length: BURST_SIZE }, () => send(schedule, 'A', together)));
  const failed = results.filter(({ response }) => !isSuccess(response));
  const severityOf = ({ response }: Result) =>
    Number(response.error === NO_RESPONSE) + Number(isServerFailure(response)) - Number(isConflict(response));
  return { A: failed.sort((a, b) => severityOf(b) - severityOf(a))[0] ?? results[0]! };
}

async function interrupted(schedule: Schedule): Promise<Results> {
  const { sim, trial, log, inject, restart } = schedule;
  const kind = trial.kind as 'kill' | 'failed-call' | 'lost-response';
  let restarted: Promise<boolean> | undefined;
  let note: CallNote | undefined;
  atCall(schedule, (call) => {
    const { from: node, to } = call.source;
    if (kind === 'kill' && log.isFromTest(call)) return void log.add(call);
    note = log.add(call, { disturbance: kind });
    const release = kind === 'kill' ? call.controls.hold() : undefined;
    if (kind === 'lost-response') call.controls.loseResponse();
    else if (kind === 'failed-call') call.controls.fail();
    if (kind !== 'kill' && to !== DISK) return;
    sim.machines.afterCall(() => {
      // Recording the disk error lets the ledger excuse a program that stops because of it.
      if (kind !== 'kill') inject({ kind: 'disk/eio', node, probability: 1 });
      inject({ kind: kind === 'kill' ? 'process/kill' : 'disk/heal', node });
      release?.(false);
      restarted = sleep(sim, SECOND).then(() => restart(node));
    });
  });
  const results = { A: await send(schedule, 'A') };
  await restarted;
  await schedule.settle();
  // The call may belong to background work that began late.
  if ((await restarted) && kind !== 'kill') note!.hasExited = true;
  if (note?.isLate) await sleep(sim, trial.settle);
  return results;
}

async function send(
  { sender, operations, log }: Schedule,
  label: Label,
  whenConnected?: () => Promise<void>,
): Promise<Result> {
  log.running.add(label);
  const result = await sender.send(
    operations[label],
    sender.requestOf(operations[label]).request,
    whenConnected,
  );
  log.running.delete(label);
  return result;
}

/** Passes the trial's call to `disturb`, and logs all others. */
function atCall({ trial, watch, log }: Schedule, disturb: (call: PendingCall) => void): void {
  let remaining = trial.call ?? 1;
  watch.onCall = (call) =>
    signatureOf(call.data) === trial.at && --remaining === 0 ? disturb(call) : log.add(call);
}
