import { formatDuration, MILLISECOND, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import { STARTS_WITHIN } from '../../../compose/stack.ts';
import { isLoopback } from '../../../sim/sockets/address.ts';
import type { Job } from '../../../traced/kernel/job.ts';
import { SIGKILL, signalFrom } from '../../../traced/kernel/signals.ts';
import type { ProgramStart, Readiness } from '../../../traced/readiness-watch.ts';

/** Runs a command beside a service, with its user, variables and folder. Returns why it can't be run; null: it runs. */
export type RunCommand = (command: readonly string[], job: Job) => string | null;

/** A service that may not listen at all is waited for so long: it may run another program of its image than that which opens the ports, or be a worker. */
const LISTENS_WITHIN: Nanos = 10 * SECOND;

/** Pauses before a health check: the first, and the longest; each is twice the one before. */
const FIRST_PAUSE: Nanos = 500 * MILLISECOND;
const LONGEST_PAUSE: Nanos = 5 * SECOND;

/** Characters that a failed health check may say. */
const MAX_OUTPUT = 200;

/**
 * Finds out whether others can count on a service: its health check passes, or, where it has none, its ports take connections. A job is ready when it has
 * done its work, which its end shows.
 */
export function readinessOf({ container, isJob }: PlannedService, run: RunCommand): Readiness {
  const { service, health, exposed } = container;
  const ports = service.ports.filter(({ protocol }) => protocol === 'tcp').map(({ target }) => target);
  return (start) => {
    const { machine } = start;
    const { lastEnd, since } = start;
    let answer = lastEnd === null ? '' : `: it has ended with exit code ${lastEnd.code}, ${lastEnd.error}`;
    machine.at(Math.max(machine.now, since + STARTS_WITHIN), () =>
      start.fail(`${service.name} is not ready after ${formatDuration(STARTS_WITHIN)}${answer}`),
    );
    if (isJob) return () => {};
    if (health !== null) {
      checkHealth(health, start, run, (failed) => {
        answer = `: its health check ${failed}`;
      });
      return () => {};
    }
    const open = () => machine.network.ports.owned().filter(({ address }) => !isLoopback(address));
    const isOpen = (port: number) => open().some((claim) => claim.port === port);
    const look = () => {
      // Many files name no port of services that only others of the file ask.
      const isAnyOpen = exposed.length > 0 ? exposed.some(isOpen) : open().length > 0;
      const isReady = ports.length > 0 ? ports.every(isOpen) : isAnyOpen;
      if (isReady) start.ready();
      else if (ports.length > 0)
        answer = `: nothing listens on its port ${ports.find((port) => !isOpen(port))}`;
    };
    machine.at(machine.now, look);
    if (ports.length === 0) machine.at(machine.now + LISTENS_WITHIN, () => start.ready());
    return look;
  };
}

/** Runs a health check again and again until it succeeds. */
function checkHealth(
  { command, timeout }: NonNullable<PlannedService['container']['health']>,
  start: ProgramStart,
  run: RunCommand,
  onFailure: (how: string) => void,
): void {
  const { machine } = start;
  let pause = FIRST_PAUSE;
  const check = () => {
    if (start.isOver()) return;
    let printed = '';
    let isLate = false;
    const job: Job = {
      name: 'health check',
      onOutput(_, text) {
        printed = `${printed}${text}`.slice(-MAX_OUTPUT);
      },
      onEnd(code) {
        if (code === 0) start.ready();
        else {
          const how = isLate ? `takes longer than ${timeout / 1e3} s` : `ends with code ${code}`;
          onFailure(printed.trim() === '' ? how : `${how}: ${printed.trim()}`);
          again();
        }
      },
    };
    const refused = run(command, job);
    if (refused !== null) {
      onFailure(`can't be run: ${refused}`);
      again();
      return;
    }
    machine.at(machine.now + timeout * MILLISECOND, () => {
      if (job.isOver) return;
      isLate = true;
      for (const process of machine.processes.values())
        if (process.job === job) process.signals.receive(signalFrom(null, SIGKILL));
    });
  };
  const again = () => {
    pause = Math.min(2 * pause, LONGEST_PAUSE);
    machine.at(machine.now + pause, check);
  };
  machine.at(machine.now + pause, check);
}
