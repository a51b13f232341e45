import { dirname } from 'node:path';
import { type Nanos, SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { HostFolder } from '../../../src/worlds/node/files/host-folder.ts';
import { Host } from '../../../src/worlds/node/machine/host.ts';
import { createLan } from '../../../src/worlds/node/machine/lan-in.ts';
import { Simulation } from '../../../src/worlds/sim/simulation.ts';

/** How a program and all processes that it started went. */
export interface HostRan {
  stdout: string;
  stderr: string;
  code: number | null;
}

/** Runs a file on a machine whose programs can start others. `killAfter`: virtual time after which the machine is killed. */
export function runOnHost(file: string, options?: HostRunOptions): HostRan {
  const { ran, host, sim } = startOnHost(file, options);
  while (host.running.size > 0 && sim.step());
  return ran;
}

/** Does the same for programs with native code that needs the event loop of the real process, such as HTTP/2. */
export async function runWithEventLoop(file: string, options?: HostRunOptions): Promise<HostRan> {
  const { ran, host, sim } = startOnHost(file, options);
  while (host.running.size > 0 && sim.step())
    if (sim.needsHost) {
      sim.needsHost = false;
      await new Promise(setImmediate);
    }
  return ran;
}

interface HostRunOptions {
  readonly seed?: number;
  readonly killAfter?: Nanos;
}

export function startOnHost(file: string, { seed = 1, killAfter = 60 * SECOND }: HostRunOptions = {}) {
  const ran: HostRan = { stdout: '', stderr: '', code: null };
  const random = randomOf(seed);
  const sim = new Simulation({ random });
  const ignore = () => {};
  const host = new Host(sim, {
    ...{ name: 'machine', network: createLan(sim).join('machine', sim.join('machine')), random },
    ...{ date: 1.7e12, folders: [new HostFolder(dirname(file))] },
    listener: {
      ...{ onStart: ignore, onLoaded: ignore, onListening: ignore, onKilled: ignore },
      onOutput(_, __, stream, text) {
        ran[stream] += text;
      },
      onEnd(_, __, { code }) {
        ran.code = code;
      },
    },
  });
  host.run({ file, args: [], env: {}, cwd: dirname(file) });
  sim.at(killAfter, () => void host.kill(true));
  return { ran, host, sim };
}
