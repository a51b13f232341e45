import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { randomOf } from '../../src/core/world/random.ts';
import { DEFAULT_START_DATE } from '../../src/worlds/node/machine/host.ts';
import { createLan } from '../../src/worlds/node/machine/lan-in.ts';
import { Simulation } from '../../src/worlds/sim/simulation.ts';
import { VirtualKernel } from '../../src/worlds/traced/kernel/machine.ts';
import type { Scheduling } from '../../src/worlds/traced/schedule/scheduling.ts';
import { pinToCore } from '../../src/worlds/traced/trace/core.ts';

/** Runs a program to its end, and gives its exit code. */
type Run = (path: string, ...args: readonly string[]) => number;

/** Gives `act` a machine that is alone in its world, and what runs programs on it. */
export function onMachine<T>(
  { seed, ...scheduling }: Scheduling & { readonly seed: number },
  act: (run: Run, machine: VirtualKernel) => T,
): T {
  const folder = mkdtempSync(join(tmpdir(), 'momus-bench-'));
  const unpinCpu = pinToCore();
  const sim = new Simulation({ random: randomOf(seed) });
  const machine = new VirtualKernel(sim, {
    ...{ name: 'n1', network: createLan(sim).join('n1', sim.join('n1')), random: sim.random.fork('n1') },
    ...{ date: DEFAULT_START_DATE, folder, restart() {}, ...scheduling },
  });
  const run: Run = (path, ...args) => {
    let ended: number | undefined;
    machine.run(
      { path, args: [path, ...args], env: {}, folder: join(folder, 'node') },
      {
        name: path,
        onOutput() {},
        onEnd(code) {
          ended = code;
        },
      },
    );
    while (ended === undefined) if (!sim.step()) throw new Error(`${path} waits without end`);
    return ended;
  };
  try {
    return act(run, machine);
  } finally {
    machine.close();
    unpinCpu();
    rmSync(folder, { recursive: true });
  }
}
