import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { createLan } from '../../../src/worlds/node/machine/lan-in.ts';
import { Simulation } from '../../../src/worlds/sim/simulation.ts';
import { VirtualKernel } from '../../../src/worlds/traced/kernel/machine.ts';
import type { MachineOptions } from '../../../src/worlds/traced/kernel/machine-options.ts';
import { CALL_NAMES } from '../../../src/worlds/traced/trace/calls.ts';

export interface Finished {
  /** What it printed, to standard output and error. */
  readonly output: string;
  /** Null if it was still running at the end. */
  readonly code: number | null;
  /** Each system call that was looked at: when, by whom, which, with which result. */
  readonly calls: readonly string[];
  /** Virtual time that it took, ns. */
  readonly took: number;
}

type Run = (path: string, ...args: readonly string[]) => Finished;

/** Runs a program on a machine of its own, for a minute at most. */
export function runProgram(seed: number, path: string, ...args: readonly string[]): Finished {
  return withMachine(seed, (_, run) => run(path, ...args));
}

/** Gives `act` a machine, and what runs programs on it, one after the other. `user`: as whom, where it has users; `isFirst`: each is the first process of a container. */
export function withMachine<T>(
  seed: number,
  act: (machine: VirtualKernel, run: Run) => T,
  { user, isFirst = false, ...options }: Partial<MachineOptions> & { user?: string; isFirst?: boolean } = {},
): T {
  const folder = mkdtempSync(join(tmpdir(), 'momus-test-'));
  const sim = new Simulation({ random: randomOf(seed) });
  const machine = new VirtualKernel(sim, {
    ...{ name: 'n1', network: createLan(sim).join('n1', sim.join('n1')), random: sim.random.fork('n1') },
    ...{ date: Date.UTC(2026, 0, 5, 9), folder, restart() {}, ...options },
  });
  let calls: string[] = [];
  const answer = machine.answer.bind(machine);
  machine.answer = (thread) => {
    // It may stand at its next call afterwards.
    const { call } = thread;
    const result = answer(thread);
    calls.push(`${sim.now} ${thread.id} ${CALL_NAMES.get(call)} ${String(result)}`);
    return result;
  };
  const run: Run = (path, ...args) => {
    const began = sim.now;
    let output = '';
    let code: number | null = null;
    calls = [];
    machine.run(
      {
        path: options.root ? machine.files.realTarget(path) : path,
        user,
        // The real path differs between runs, and libc leaves parts of the first argument on the stack.
        args: [path.startsWith(folder) ? machine.files.seen(path) : path, ...args],
        env: { PATH: '/usr/bin:/bin', HOME: '/node' },
        folder: options.root ? machine.files.real('/') : join(folder, 'node'),
      },
      {
        name: 'program',
        isFirst,
        onOutput(_, text) {
          output += text;
        },
        onEnd(end) {
          code = end;
        },
      },
    );
    while (code === null && sim.now - began < 60 * SECOND && sim.step());
    return { output, code, calls, took: sim.now - began };
  };
  try {
    return act(machine, run);
  } finally {
    machine.close();
    rmSync(folder, { recursive: true });
  }
}
