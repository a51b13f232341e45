import { Worker } from 'node:worker_threads';
import { THREAD } from '../../core/determinism/thread-state.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { sendToParent } from '../../worlds/hosts/worker-process/conversation.ts';
import { setBeforeCode } from '../../worlds/node/process/current-process.ts';
import { internals } from '../../worlds/node/realm/internals.ts';
import type { HaltCallback, HaltedRun } from '../../worlds/sim/moments/halt.ts';
import {
  INSPECTED_RUN,
  type InspectedRun,
  type Inspection,
  type ServerMessage,
  type ServerTask,
} from './messages.ts';

/** Thread that serves the debuggers of this process. */
let server: Worker | undefined;

/** Waits for a debugger, then stops at a breakpoint or the next user function. The run must have its own process. */
export const atHalt: HaltCallback = async (run, inspection) => {
  const inspected = inspectedRun(run);
  Object.assign(globalThis, { [Symbol.for(INSPECTED_RUN)]: inspected });
  // The server already exists if the run was restarted.
  if (server !== undefined) return;
  const task: ServerTask = { inspection: inspection as Inspection, signs: THREAD.signs };
  server = new Worker(new URL('./serve-debuggers.js', import.meta.url), { workerData: task, execArgv: [] });
  if (await waitForResume(server)) inspected.stopSoon(true);
  // Connected debuggers must not keep the process alive after the run.
  server.unref();
};

/** Resolves once a debugger resumes the run. The result is whether to stop at the next user function. */
function waitForResume(server: Worker): Promise<boolean> {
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
  // Every connected debugger reports each pause and resume, so only the first report counts.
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
      // Arm the stop only when user code is about to run: creating a realm calls thousands of functions that V8 would stop in.
      setBeforeCode(wanted ? stopAtNext : null);
      // Actors have no realms, so they need the stop armed directly.
      if (!wanted || sim.nodes.length === 0) return;
      stopAtNext();
      sim.halts.add(sim.now, stopAtNext);
    },
  };
}
