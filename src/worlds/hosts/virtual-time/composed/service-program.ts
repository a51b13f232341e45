import { outside } from '../../../../core/determinism/thread-state.ts';
import { MILLISECOND, MINUTE, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import type { MachineRoot } from '../../../traced/kernel/files/machine-root.ts';
import { INIT } from '../../../traced/kernel/files/process-files.ts';
import type { VirtualKernel } from '../../../traced/kernel/machine.ts';
import type { ProgramEnd, Readiness } from '../../../traced/readiness-watch.ts';
import type { TracedProgram } from '../../../traced/traced-host.ts';
import type { ContainerContext } from '../launcher.ts';
import { programInRoot } from '../traced/program-in-root.ts';
import type { RunCommand } from './health-check.ts';
import { readinessOf } from './readiness.ts';

/**
 * Docker's restart backoff: the delay doubles each time, and resets once the service has stayed up for `STABLE_AFTER`.
 */
const MIN_RESTART_DELAY: Nanos = 100 * MILLISECOND;
const MAX_RESTART_DELAY: Nanos = MINUTE;
const STABLE_AFTER: Nanos = 10 * SECOND;

/** The container in which a service's programs run. */
export interface ServiceContainer {
  readonly machine: VirtualKernel;
  readonly root: MachineRoot;
  readonly surroundings: ContainerContext;
}

/** Returns a function that runs commands in a container. Their assertions and events count as those of the service. */
export function runnerIn(container: ServiceContainer): RunCommand {
  const { machine } = container;
  return (commandLine, job) => {
    const found = findIn(container, commandLine);
    if (typeof found === 'string') return found;
    const { command, env, user, cwd } = found;
    const { files, processes } = machine;
    job.onLine = (line) => processes.get(INIT)?.says(line);
    machine.run({ path: files.real(command[0]), args: command, env, user, folder: files.real(cwd) }, job);
    return null;
  };
}

function findIn({ machine, root, surroundings }: ServiceContainer, [file = '', ...args]: readonly string[]) {
  return outside(() => programInRoot({ file, args, env: {} }, machine.files, root, surroundings));
}

/**
 * Returns the program of a service, or an error message if it cannot run. `onRestart` is called when it is restarted
 * after an error.
 */
export function programOf(
  planned: PlannedService,
  container: ServiceContainer,
  onRestart: (end: ProgramEnd) => void,
): (TracedProgram & { readonly ready: Readiness }) | string {
  const { machine } = container;
  const { service, command } = planned.container;
  const program = findIn(container, command);
  if (typeof program === 'string') return `${service.name}: ${program}`;
  let restartDelay = MIN_RESTART_DELAY;
  let lastExit = machine.now;
  let restarts = 0;
  return {
    ...program,
    file: service.name,
    isFirst: true,
    container: machine,
    // stdin stays open but never receives input.
    ...(service.hasInput && { input: () => {} }),
    ready: readinessOf(planned, runnerIn(container)),
    restartAfter(end) {
      if (service.restart === 'never' || (service.restart === 'after errors' && end.code === 0)) return null;
      if (restarts++ === service.maxRestarts) return null;
      if (end.code !== 0) onRestart(end);
      restartDelay =
        machine.now - lastExit > restartDelay + STABLE_AFTER
          ? MIN_RESTART_DELAY
          : Math.min(2 * restartDelay, MAX_RESTART_DELAY);
      lastExit = machine.now;
      return restartDelay;
    },
  };
}
