import { Worker } from 'node:worker_threads';
import { THREAD } from '../../core/determinism/thread-state.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { sendToParent } from '../../worlds/hosts/worker-process/conversation.ts';
import { setBeforeCode } from '../../worlds/node/process/current-process.ts';
import { internals } from '../../worlds/node/realm/internals.ts';
import type { AtHalt, HaltedRun } from '../../worlds/sim/moments/halt.ts';
import {
  INSPECTED_RUN,
  type InspectedRun,
  type Inspection,
  type ServerMessage,
  type ServerTask,
} from './messages.ts';

/** Thread that serves the debuggers of this process. */
let server: Worker | undefined;

/** Waits for a debugger, which then stops the run at a breakpoint or the next function of the user's. Only in a process of the run's own. */
export const atHalt: AtHalt = async (run, inspection) => {
  const inspected = inspectedRun(run);
  Object.assign(globalThis, { [Symbol.for(INSPECTED_RUN)]: inspected });
  // The run may have begun anew.
  if (server !== undefined) return;
  const task: ServerTask = { inspection: inspection as Inspection, signs: THREAD.signs };
  server = new Worker(new URL('./serve-debuggers.js', import.meta.url), { workerData: task, execArgv: [] });
  if (await permission(server)) inspected.stopSoon(true);
  // The run ends whatever debuggers do.
  server.unref();
};

/** Resolves once a debugger lets the run go on, to whether it is to stop soon. */
function permission(server: Worker): Promise<boolean> {
  return new Promise((resolve, reject) => {
    server.on('error', reject);
    server.on('message', (message: ServerMessage) => {
      if ('news' in message) sendToParent(message.news);
      else if ('refused' in message) reject(new UsageError(message.refused));
      else resolve(message.stops);
    });
  });
}

function inspectedRun({ sim }: HaltedRun): InspectedRun {
  const { callAndPauseOnStart } = internals().binding('inspector');
  const stopAtNext = () => callAndPauseOnStart(() => {}, undefined);
  // Each debugger reports a pause, and its end.
  let isPaused = false;
  let watch = THREAD.watch;
  return {
    paused() {
      if (!isPaused) watch = THREAD.watch;
      isPaused = true;
      THREAD.watch = null;
      return { host: THREAD.host(), time: sim.now };
    },
    resumed() {
      if (isPaused) THREAD.watch = watch;
      isPaused = false;
    },
    stopSoon(wanted) {
      // Not before: to make a realm takes thousands of functions that V8 takes for the user's.
      setBeforeCode(wanted ? stopAtNext : null);
      // Programs written for the simulator have no realms.
      if (!wanted || sim.nodes.length === 0) return;
      stopAtNext();
      sim.halts.add(sim.now, stopAtNext);
    },
  };
}
