import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endOfProcess } from '../../../core/errors/process-end.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { NodeTask } from './task.ts';

const exit = process.exit.bind(process);

/**
 * Records the error with which the program ends this process, in a file for the controller, because a process that ends
 * sends no more messages. Returns a function that ends the process with what the program threw.
 */
export function keepEnd({ node, home }: Pick<NodeTask, 'node' | 'home'>): (thrown: unknown) => never {
  const file = fileIn(home);
  // That of an earlier life. This also runs in the simulator, where other calls would change the timing of stored runs.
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

/** The error that ended the process of a node program; null where that was not the program, but a signal or the machine. */
export function lastEnd(home: string): Observation | null {
  try {
    return JSON.parse(readFileSync(fileIn(home), 'utf8'));
  } catch {
    return null;
  }
}

function fileIn(home: string): string {
  return join(home, 'end.json');
}
