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
import { LivelockError } from '../../core/errors/livelock-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { checked, hasFailedAssertion } from '../../core/faults/invariant.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { DELIVER, REQUEST, SYNCED, TIMER } from './event-queue.ts';
import { guardThread } from './guard/guard-thread.ts';
import type { Simulation } from './simulation.ts';

/** The simulation yields to Node.js's event loop after this many events, for signals and progress bars. */
const EVENTS_PER_YIELD = 100_000;

/** The number of events between two calls of `Simulation.onProgress`. */
const EVENTS_PER_PROGRESS = 32;

// Captured now, because a program may replace the globals.
const nextTick = process.nextTick.bind(process);

/**
 * Runs `body` in virtual time. Handles events until its promise settles, or until a program makes a nondeterministic call such as `Date.now()`.
 */
export async function runSimulation<T>(sim: Simulation, body: () => Promise<T>): Promise<T> {
  guardThread();
  const unlock = await lockThread();
  // `checked` reports and clears a failed internal assertion. It must do so before the next simulation in this thread gets the lock.
  return checked(() => simulate(sim, body)).finally(unlock);
}

async function simulate<T>(sim: Simulation, body: () => Promise<T>): Promise<T> {
  // Let the caller's pending microtasks finish first.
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
  let restoreConsole: (() => void) | undefined;
  try {
    await haltAtBeginning(sim);
    restoreConsole = sim.tracer?.captureConsole();
    enter(watch);
    THREAD.host = () => currentNode(sim);
    const result = body().finally(() => {
      settled = true;
    });
    // The caller awaits the result below; until then a rejection must not be reported as unhandled.
    result.catch(() => {});
    await runMainLoop(sim, watch);
    leave();
    await yieldToHost(watch);
    watch.check();
    // After a failed internal assertion, `result` may never settle, so throw instead. `checked` replaces this error with the assertion's
    // report.
    if (hasFailedAssertion()) throw new Error('an assertion has failed');
    return await result;
  } finally {
    watch.close();
    leave();
    THREAD.host = () => null;
    restoreConsole?.();
  }
}

/** Handles the branch points and halts at time 0, before any program starts. */
async function haltAtBeginning(sim: Simulation): Promise<void> {
  for (const stops of [sim.branches, sim.halts]) while (stops.next <= 0) stops.reach(sim);
  await runHostWork(sim);
  sim.needsHost = false;
}

/** Runs the queued real-time work, including any work that it queues in turn. */
async function runHostWork({ hostWork }: Simulation): Promise<void> {
  while (hostWork.length > 0) await hostWork.shift()!();
}

/**
 * The main loop: handles events until the run is over, and drains the microtask queue between them. It never runs inside a microtask, because
 * V8 would then not drain the separate microtask queues of simulated processes.
 */
function runMainLoop(sim: Simulation, watch: Watch): Promise<void> {
  return new Promise((resolve, reject) => {
    let events = 0;
    let lastYieldAt = -1;
    const loop = () => {
      try {
        // An uncaught exception in a program leaves the guard, so enter it again.
        if (THREAD.watch === null) enter(watch);
        while (!sim.isOver()) {
          if (sim.queue.firstTime >= sim.halts.next) sim.halts.reach(sim);
          else if (!sim.step())
            throw new Error(
              'the simulation has stalled: no events are pending, but the test has not finished',
            );
          THREAD.signs[EVENTS]!++;
          const mustYield = ++events === EVENTS_PER_YIELD;
          if (events % EVENTS_PER_PROGRESS === 0) {
            sim.onProgress?.();
            THREAD.onProgress?.();
          }
          if (mustYield) {
            events = 0;
            if (sim.now === lastYieldAt) throw timeStandsStill(sim.now, currentNode(sim));
            lastYieldAt = sim.now;
          }
          sim.unsettled ||= sim.needsMainLoop;
          sim.needsMainLoop = false;
          if (mustYield || sim.needsHost) {
            sim.needsHost = false;
            sim.unsettled = false;
            leave();
            yieldToHost(watch)
              .then(() => runHostWork(sim))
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
    const resume = afterMicrotasks(loop);
    resume();
  });
}

/** The node whose event is being handled, or null for an event outside the nodes. */
function currentNode({ queue: { kind, a }, nodeIds }: Simulation): NodeId | null {
  const isNodeEvent = kind === DELIVER || kind === TIMER || kind === SYNCED || kind === REQUEST;
  return isNodeEvent ? (nodeIds[a] ?? null) : null;
}

/** The error for a program that keeps producing events without virtual time advancing. */
function timeStandsStill(now: Nanos, node: NodeId | null): Error {
  const since = `virtual time has not advanced past ${now / SECOND} s for ${EVENTS_PER_YIELD} events`;
  const description = `${since}: does a program keep setting a timer that fires immediately?`;
  return node === null
    ? new UsageError(description)
    : new LivelockError(node, { program: 'the actor', description });
}

/**
 * Returns a function that schedules `callback` for when the microtask queue is empty. It uses `process.nextTick`, which lets no real timer or I/O
 * run in between, and is much cheaper than `setImmediate`.
 */
function afterMicrotasks(callback: () => void): () => void {
  // A tick scheduled from a tick runs before the microtasks. A tick scheduled from a microtask runs after all of them.
  const settled = Promise.resolve();
  const tick = () => nextTick(callback);
  return () => void settled.then(tick);
}
