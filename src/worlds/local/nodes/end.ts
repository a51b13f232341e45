import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endOfProcess } from '../../../core/errors/process-end.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { NodeTask } from './task.ts';

const exit = process.exit.bind(process);

/**
 * Installs handlers that write an actor's fatal error to a file for the controller, since an exiting process cannot
 * send messages. Returns a function that ends the process with a given error.
 */
export function recordFatalErrors({
  node,
  home,
}: Pick<NodeTask, 'node' | 'home'>): (thrown: unknown) => never {
  const file = errorFileIn(home);
  // Remove the file of an earlier start. This uses `rmSync` instead of `removeFile` because the code also runs in the
  // simulator, where different calls would change the timing of a seed.
  rmSync(file, { force: true });
  const end = (thrown: unknown): never => {
    const observation = endOfProcess(node, thrown);
    writeFileSync(file, JSON.stringify(observation));
    console.error(thrown);
    return exit(1);
  };
  process.on('uncaughtException', end);
  process.on('unhandledRejection', end);
  process.exit = (code) => end(new Error(`the program called process.exit(${code ?? ''})`));
  return end;
}

/** Reads the error that ended an actor's process. Null if there is none, as after a signal. */
export function lastEnd(home: string): Observation | null {
  try {
    return JSON.parse(readFileSync(errorFileIn(home), 'utf8'));
  } catch {
    return null;
  }
}

function errorFileIn(home: string): string {
  return join(home, 'end.json');
}
