import { MILLISECOND, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { Health } from '../../../compose/host/container.ts';
import type { Job } from '../../../traced/kernel/job.ts';
import { SIGKILL, signalFrom } from '../../../traced/kernel/signals.ts';
import type { ProgramStart } from '../../../traced/readiness-watch.ts';

/**
 * Runs a command in a service's container, with its user, environment and working directory. Returns an error message,
 * or null if the command started.
 */
export type RunCommand = (command: readonly string[], job: Job) => string | null;

/**
 * Returns the delay before the next check, given the time since the service started and the number of checks so far.
 */
export type Schedule = (age: Nanos, checks: number) => Nanos;

/** The number of characters kept from the output of a failed check. */
const MAX_OUTPUT = 200;

/** Docker's schedule. Even the first check waits for a whole interval. */
export function dockerSchedule({ interval, startPeriod, startInterval }: Health): Schedule {
  return (age) => (age < startPeriod ? startInterval : interval);
}

/** A schedule that checks early, with exponential backoff. */
export const eagerSchedule: Schedule = (_, checks) => Math.min(500 * MILLISECOND * 2 ** checks, 5 * SECOND);

export interface HealthCheckOptions {
  readonly start: ProgramStart;
  readonly run: RunCommand;
  readonly schedule: Schedule;
  /** Called after each failed check. `isUnhealthy` means that `retries` consecutive checks have failed after the start period. */
  onFailure(how: string, isUnhealthy: boolean): void;
}

/** Repeats a health check until it succeeds. */
export function checkHealth(
  { command, timeout, startPeriod, retries }: Health,
  { start, run, schedule, onFailure }: HealthCheckOptions,
): void {
  const { machine } = start;
  const started = machine.now;
  let checks = 0;
  let failures = 0;
  const scheduleNext = () => machine.at(machine.now + schedule(machine.now - started, checks++), check);
  const check = () => {
    if (start.isOver()) return;
    const isPastStartPeriod = machine.now - started >= startPeriod;
    runWithin({ name: 'health check', command, timeout }, machine, run, (failure) => {
      if (failure === null) return start.ready();
      if (isPastStartPeriod) failures++;
      onFailure(failure, failures >= retries);
      scheduleNext();
    });
  };
  scheduleNext();
}

/** Runs a command, and kills it after `timeout` ms. `done` receives how it failed, or null. */
export function runWithin(
  { name, command, timeout }: Pick<Health, 'command' | 'timeout'> & Pick<Job, 'name'>,
  machine: ProgramStart['machine'],
  run: RunCommand,
  done: (failure: string | null) => void,
): void {
  let printed = '';
  let hasTimedOut = false;
  const job: Job = {
    name,
    isTool: true,
    onOutput(_, text) {
      printed = `${printed}${text}`.slice(-MAX_OUTPUT);
    },
    onEnd(code) {
      const how = hasTimedOut ? `takes longer than ${timeout / 1e3} s` : `ends with code ${code}`;
      if (code === 0) done(null);
      else done(printed.trim() === '' ? how : `${how}: ${printed.trim()}`);
    },
  };
  const startError = run(command, job);
  if (startError !== null) return void done(`can't be run: ${startError}`);
  machine.at(machine.now + timeout * MILLISECOND, () => {
    if (job.isOver) return;
    hasTimedOut = true;
    for (const process of machine.processes.values())
      if (process.job === job) process.signals.receive(signalFrom(null, SIGKILL));
  });
}
