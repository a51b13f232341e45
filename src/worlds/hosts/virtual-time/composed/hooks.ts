import { StartError } from '../../../../core/errors/start-error.ts';
import { MILLISECOND } from '../../../../core/world/nanos.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import { START_TIMEOUT } from '../../../compose/stack.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import { INIT } from '../../../traced/kernel/files/process-files.ts';
import { runWithin } from './health-check.ts';
import { runnerIn, type ServiceContainer } from './service-program.ts';

const POLL_INTERVAL = MILLISECOND;
const MAX_WAITS = 1_000;

/** Runs the `post_start` hooks of a service that has just started, in order. Rejects with a `StartError` if one fails. */
export async function runHooks(
  { container: { service, postStart } }: PlannedService,
  container: ServiceContainer,
  sim: Simulation,
): Promise<void> {
  // The service's program starts after a short delay, and must be the first process of its container.
  for (let waits = 0; postStart.length > 0 && !container.machine.processes.has(INIT); waits++) {
    if (waits === MAX_WAITS)
      throw new StartError(`${service.name} has ended before its post_start hook could run`);
    await new Promise<void>((resolve) => sim.wakeAt(sim.now + POLL_INTERVAL, resolve));
  }
  for (const { command, environment: env, user, workingDir: folder } of postStart) {
    const run = runnerIn({ ...container, surroundings: { env, user, folder } });
    const check = { name: 'post_start', command, timeout: START_TIMEOUT / MILLISECOND };
    // The callback runs during a machine's event, which must not settle the simulator's promises.
    const failure = await new Promise<string | null>((resolve) =>
      runWithin(check, container.machine, run, (how) => sim.wakeAt(sim.now, () => resolve(how))),
    );
    if (failure !== null)
      throw new StartError(`${service.name}: its post_start hook ${command[0]} ${failure}`);
  }
}
