// Starts a gdb server at a moment of a run. This module is loaded in the run's process.
import { wrapAsHostCode } from '../../core/determinism/thread-state.ts';
import { inSeconds } from '../../core/world/nanos.ts';
import { askParent } from '../../worlds/hosts/worker-process/conversation.ts';
import { type HaltCallback, holdTime } from '../../worlds/sim/moments/halt.ts';
import type { Simulation } from '../../worlds/sim/simulation.ts';
import { Connection } from '../../worlds/traced/debug/remote/connection.ts';
import { executableOf } from '../../worlds/traced/debug/remote/documents.ts';
import { GdbSession } from '../../worlds/traced/debug/remote/session.ts';
import type { Process, Thread } from '../../worlds/traced/kernel/kernel.ts';
import { runStateOf } from '../../worlds/traced/kernel/run-state.ts';
import type { GdbMessage, GdbTask } from './messages.ts';
import { isSelected, nameOf, tracedProcesses } from './traced-processes.ts';

/** A stop with this signal appears in gdb as a plain stop. */
const NO_SIGNAL = 0;

const report = (news: GdbMessage) => askParent(news);

async function refuse(news: GdbMessage): Promise<never> {
  await report(news);
  throw new Error('gdb cannot attach');
}

export const atHalt: HaltCallback = async (run, data) => {
  const { sim } = run;
  const task = data as GdbTask;
  const state = runStateOf(sim);
  const selected = () => tracedProcesses(sim).filter((candidate) => isSelected(candidate, task));
  const tryToAttach = async () => {
    const [process, ...others] = selected();
    if (process === undefined) return;
    state.afterExec = null;
    if (others.length > 0) await refuse({ ambiguous: [process, ...others].map(nameOf) });
    await attach(sim, process, task);
  };
  // If no process matches yet, try again after each exec.
  state.afterExec = () =>
    sim.halts.add(sim.now, () => state.afterExec !== null && holdTime(run, tryToAttach));
  await report({ running: tracedProcesses(sim).map(nameOf) });
  await tryToAttach();
};

async function attach(sim: Simulation, process: Process, task: GdbTask): Promise<void> {
  const firstThread = () => [...process.threads][0]!;
  const connection = await listen(task.port);
  await report({
    port: connection.port,
    at: sim.now,
    process: nameOf(process),
    executable: executableOf(firstThread()),
  });
  connection.accept();
  const now = () => inSeconds(sim.now);
  const session = new GdbSession(connection, process, now);
  const state = runStateOf(sim);
  state.beforeDeath = wrapAsHostCode((dying, death) => {
    const thread = dying as Thread;
    if (!session.isOver && thread.process === process && 'signal' in death)
      session.stop(thread, death.signal);
  });
  state.afterEnd = wrapAsHostCode((ended, status) => {
    if (session.isOver || ended !== process) return;
    session.end(status, `The process ended at ${now()}: it exited, a fault killed it, or the run ended.`);
  });
  if (task.violation !== undefined && task.violation > sim.now)
    sim.halts.add(
      task.violation,
      wrapAsHostCode(() => {
        if (session.isOver) return;
        session.print(`The violation occurs now, at ${now()}.`);
        session.stop(firstThread(), NO_SIGNAL);
      }),
    );
  session.serve();
}

async function listen(port: number): Promise<Connection> {
  try {
    return new Connection(port);
  } catch (error) {
    return refuse({
      error: `can't listen on port ${port} (${(error as Error).message}); choose another, or 0 for any`,
    });
  }
}
