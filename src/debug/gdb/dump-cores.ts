// Writes core files at a moment of a run. This module is loaded in the run's process, at time 0.
import { mkdirSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { wrapAsHostCode } from '../../core/determinism/thread-state.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { sendToParent } from '../../worlds/hosts/worker-process/conversation.ts';
import type { HaltCallback } from '../../worlds/sim/moments/halt.ts';
import { dumpCore } from '../../worlds/traced/debug/dump-core.ts';
import { goroutinesOf } from '../../worlds/traced/debug/go/goroutines.ts';
import type { Process, Thread } from '../../worlds/traced/kernel/kernel.ts';
import { CORE_SIGNALS } from '../../worlds/traced/kernel/resource-limits.ts';
import { type Death, runStateOf } from '../../worlds/traced/kernel/run-state.ts';
import { bitOf } from '../../worlds/traced/kernel/signals.ts';
import type { CoreMessage, CoreTask } from './messages.ts';
import { isSelected, nameOf, tracedProcesses } from './traced-processes.ts';

/** A process that crashes within this time before the moment is dumped when it crashes, since the crash is often the violation. */
const DEATH_WINDOW: Nanos = 100_000_000;

const send = (news: CoreMessage) => sendToParent(news);

export const atHalt: HaltCallback = ({ sim }, data) => {
  const task = data as CoreTask;
  const files = new Map<Process, string>();
  const dump = (thread: Thread, death?: Death) => {
    const { process } = thread;
    if (!isSelected(process, task)) return;
    const name = nameOf(process);
    const file = files.get(process) ?? uniqueFileName(task.folder, Object.values(name), [...files.values()]);
    files.set(process, file);
    try {
      mkdirSync(task.folder, { recursive: true });
      const executable = dumpCore(thread, death && 'signal' in death ? death.signal : 0, file);
      const goroutines = task.stacks ? goroutinesOf(thread) : null;
      send({
        core: { ...name, goroutines, file, executable, at: sim.now, death: death && deathText(death) },
      });
    } catch (error) {
      send({ error: `can't write ${file}: ${(error as Error).message}` });
    }
  };
  const { at } = task;
  const isWanted = ({ program }: Process) =>
    at === null
      ? ![...files.keys()].some((dumped) => dumped.program === program)
      : sim.now <= at && sim.now >= at - DEATH_WINDOW;
  runStateOf(sim).beforeDeath = wrapAsHostCode((thread, death) => {
    const isCrash = 'exitCode' in death || (bitOf(death.signal) & CORE_SIGNALS) !== 0n;
    if (isCrash && isWanted((thread as Thread).process)) dump(thread as Thread, death);
  });
  if (at === null) return;
  sim.halts.add(
    at,
    wrapAsHostCode(() => {
      const processes = tracedProcesses(sim);
      send({ running: processes.map(nameOf) });
      for (const { threads } of processes) dump([...threads][0]!);
    }),
  );
};

/** Returns an unused name for a core file. Containers on one host can have processes with the same name and PID. */
function uniqueFileName(
  folder: string,
  parts: readonly (string | number)[],
  taken: readonly string[],
): string {
  const stem = join(folder, parts.join('-').replace(/[^\w.-]/g, '_'));
  let file = `${stem}.core`;
  for (let i = 2; taken.includes(file); i++) file = `${stem}-${i}.core`;
  return file;
}

function deathText(death: Death): string {
  if ('exitCode' in death) return `exits with code ${death.exitCode}`;
  return `killed by ${Object.entries(constants.signals).find(([, number]) => number === death.signal)![0]}`;
}
