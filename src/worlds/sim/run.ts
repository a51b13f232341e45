import {
  EVENTS,
  enter,
  hostEvents,
  leave,
  lockThread,
  THREAD,
  yieldToHost,
} from '../../core/determinism/thread-state.ts';
import { Watch } from '../../core/determinism/watch.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { checked, hasFailedAssertion } from '../../core/faults/invariant.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { DELIVER, REQUEST, SYNCED, TIMER } from './event-queue.ts';
import { guardThread } from './guard/guard-thread.ts';
import type { Simulation } from './simulation.ts';

/** Events after which the process that hosts the simulation gets its turn (signals, progress bars). */
const EVENTS_A_TURN = 100_000;

// Taken now: a program may replace the globals.
const nextTick = process.nextTick.bind(process);

/**
 * Runs `body` in virtual time: performs one event of the simulation after another until its promise has settled, or a
 * program made a call that can't be repeated, such as `Date.now()`.
 */
export async function runSimulation<T>(sim: Simulation, body: () => Promise<T>): Promise<T> {
  guardThread();
  const unlock = await lockThread();
  // A failed assertion is cleared before the next simulation of this thread begins.
  return checked(() => simulate(sim, body)).finally(unlock);
}

async function simulate<T>(sim: Simulation, body: () => Promise<T>): Promise<T> {
  // The caller's own microtasks end first.
  await hostEvents();
  const watch = new Watch({
    random: () => sim.random.fork('crypto'),
    onDeferred: () => {
      sim.unsettled = true;
    },
    onUncaught: (error) => sim.uncaught(error),
  });
  let settled = false;
  sim.isOver = () => settled || watch.failure !== null || hasFailedAssertion();
  let endConsole: (() => void) | undefined;
  try {
    await haltAtBeginning(sim);
    endConsole = sim.tracer?.captureConsole();
    enter(watch);
    THREAD.host = () => nodeAtWork(sim);
    const result = body().finally(() => {
      settled = true;
    });
    // The caller awaits the result below; until then a rejection must not be reported as unhandled.
    result.catch(() => {});
    await letTimePass(sim, watch);
    leave();
    await yieldToHost(watch);
    watch.check();
    // The body may never settle; `checked` replaces this error by the report.
    if (hasFailedAssertion()) throw new Error('an assertion has failed');
    return await result;
  } finally {
    watch.close();
    leave();
    THREAD.host = () => null;
    endConsole?.();
  }
}

/** Makes the halts that are wanted before anything has happened, even the start of programs. */
async function haltAtBeginning(sim: Simulation): Promise<void> {
  for (const stops of [sim.branches, sim.halts]) while (stops.next <= 0) stops.reach(sim);
  await workOfHost(sim);
  sim.needsHost = false;
}

/** Does what takes real time, and what that asks for in turn. */
async function workOfHost({ hostWork }: Simulation): Promise<void> {
  while (hostWork.length > 0) await hostWork.shift()!();
}

/**
 * Performs one event after another until the run is over, each once no microtask is left of the one before. Never does so within
 * a microtask: there V8 would not empty the queues of processes that have queues of their own.
 */
function letTimePass(sim: Simulation, watch: Watch): Promise<void> {
  return new Promise((resolve, reject) => {
    let events = 0;
    let lastTurn = -1;
    const go = () => {
      try {
        // An uncaught exception of a program has interrupted the simulation.
        if (THREAD.watch === null) enter(watch);
        while (!sim.isOver()) {
          if (sim.queue.firstTime >= sim.halts.next) sim.halts.reach(sim);
          else if (!sim.step())
            throw new Error(
              'the simulation has stalled: nothing is left to happen, yet the test is not done',
            );
          THREAD.signs[EVENTS]!++;
          const isHostsTurn = ++events === EVENTS_A_TURN;
          if (isHostsTurn) {
            events = 0;
            if (sim.now === lastTurn) throw new UsageError(standsStill(sim.now));
            lastTurn = sim.now;
          }
          sim.unsettled ||= sim.needsMainLoop;
          sim.needsMainLoop = false;
          if (isHostsTurn || sim.needsHost) {
            sim.needsHost = false;
            sim.unsettled = false;
            leave();
            yieldToHost(watch)
              .then(() => workOfHost(sim))
              .then(resume, reject);
            return;
          }
          if (sim.unsettled) {
            sim.unsettled = false;
            resume();
            return;
          }
        }
        afterMicrotasks(resolve)();
      } catch (error) {
        reject(error);
      }
    };
    const resume = afterMicrotasks(go);
    resume();
  });
}

/** Node whose event is being performed; null for an event outside the nodes. */
function nodeAtWork({ queue: { kind, a }, nodeIds }: Simulation): NodeId | null {
  const isOfNode = kind === DELIVER || kind === TIMER || kind === SYNCED || kind === REQUEST;
  return isOfNode ? (nodeIds[a] ?? null) : null;
}

/** Message for a program that is called again and again without any time between. */
function standsStill(now: Nanos): string {
  const since = `time has stood still at ${now / SECOND} s for ${EVENTS_A_TURN} events`;
  return `${since}: does a program set a timer again and again that goes off at once?`;
}

/**
 * Returns a function that calls back once no microtask is left: Node runs a tick only when that queue is empty, and lets no timer or I/O of the
 * host come between. Much cheaper than `setImmediate`.
 */
function afterMicrotasks(callback: () => void): () => void {
  // A tick that is asked for in a tick comes before the microtasks, one that a microtask asks for after all of them.
  const settled = Promise.resolve();
  const tick = () => nextTick(callback);
  return () => void settled.then(tick);
}
